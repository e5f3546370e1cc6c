"""Each task takes a lock, and tells its queue if another run has that. With BUG=1 there is no lock."""

import dramatiq
from celery.exceptions import Reject
from huey.exceptions import RetryTask
from queues import broker, celery, huey
from rq import Retry
from store import HAS_BUG, add_ten, add_ten_if_free, connect


@celery.task(bind=True)
def celery_retry(self, wallet):
    if not add_ten_if_free("shared", wallet):
        raise self.retry(countdown=60)


def rq_retry(wallet):
    return None if add_ten_if_free("shared", wallet) else Retry(max=1, interval=60)


@celery.task(bind=True)
def celery_quiet_retry(self, wallet):
    if not add_ten_if_free("celery_quiet_retry", wallet):
        self.retry(countdown=60, throw=False)


@celery.task(acks_late=True)
def celery_reject(wallet):
    if not add_ten_if_free("celery_reject", wallet):
        raise Reject(requeue=True)


@celery.task
def celery_copy(wallet):
    if not add_ten_if_free("celery_copy", wallet):
        celery_copy.apply_async([wallet], countdown=60)


@huey.task()
def huey_retry(wallet):
    if not add_ten_if_free("huey_retry", wallet):
        raise RetryTask(delay=60)


@huey.task()
@(lambda function: function if HAS_BUG else huey.lock_task("wallet")(function))
def huey_lock(wallet):
    with connect() as db:
        add_ten(db, "huey_lock", wallet)


@dramatiq.actor(broker=broker, max_retries=1)
def dramatiq_retry(wallet):
    if not add_ten_if_free("dramatiq_retry", wallet):
        raise dramatiq.Retry(delay=60_000)


@dramatiq.actor(broker=broker)
def dramatiq_copy(wallet):
    if not add_ten_if_free("dramatiq_copy", wallet):
        dramatiq_copy.send_with_options(args=(wallet,), delay=60_000)
