"""Each task may come again, so it remembers the id of its message. With BUG=1 it does not."""

import dramatiq
from dramatiq.middleware import CurrentMessage
from queues import broker, celery, huey, redis
from rq import Retry, get_current_job
from rq.decorators import job
from store import add_ten_once


@celery.task(bind=True, acks_late=True)
def celery_id(self, wallet):
    add_ten_once("celery_id", wallet, self.request.id or "no request")


@job("wallets", connection=redis, retry=Retry(max=3))
def rq_id(wallet):
    add_ten_once("rq_id", wallet, getattr(get_current_job(), "id", "no job"))


@huey.task(context=True, retries=2)
def huey_id(wallet, task):
    add_ten_once("huey_id", wallet, task.id)


@dramatiq.actor(broker=broker)
def dramatiq_id(wallet):
    add_ten_once("dramatiq_id", wallet, getattr(CurrentMessage.get_current_message(), "message_id", "no message"))
