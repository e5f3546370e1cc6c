from celery import Celery
from celery.exceptions import Ignore, Reject
from scenario import OPTIONS, URL, redis, throw, work

WORKER = "celery -A on_celery worker --concurrency 1 --without-mingle --without-gossip --without-heartbeat"

app = Celery(broker=URL)
errors = (Exception,) if OPTIONS.get("autoretry_for") else ()


@app.task(bind=True, default_retry_delay=0, **{**OPTIONS, "autoretry_for": errors})
def task(self, is_marker):
    signals = {
        "self.retry()": self.retry,
        "Reject(requeue=True)": lambda: throw(Reject(requeue=True)),
        "Reject(requeue=False)": lambda: throw(Reject(requeue=False)),
        "Ignore": lambda: throw(Ignore()),
    }
    work(is_marker, {"self": self}, signals)


def send(is_marker):
    return task.delay(is_marker).id


def holds_message():
    return redis.exists("celery", "unacked")


def expire_claims():
    for tag in redis.zrange("unacked_index", 0, -1):
        redis.zadd("unacked_index", {tag: 1})
