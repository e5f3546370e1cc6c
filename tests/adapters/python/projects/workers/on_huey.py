from huey import RedisHuey
from huey.exceptions import CancelExecution, RetryTask
from scenario import OPTIONS, URL, throw, work

WORKER = "huey.bin.huey_consumer on_huey.huey --no-periodic"

huey = RedisHuey(url=URL)


def twice(limit):
    with limit, limit:
        pass


SIGNALS = {
    "RetryTask": lambda: throw(RetryTask()),
    "CancelExecution()": lambda: throw(CancelExecution()),
    "CancelExecution(retry=True)": lambda: throw(CancelExecution(retry=True)),
    "CancelExecution(retry=False)": lambda: throw(CancelExecution(retry=False)),
    "lock_task": lambda: twice(huey.lock_task("lock")),
    "rate_limit": lambda: twice(huey.rate_limit("limit", 0, 1)),
    "rate_limit(retry=False)": lambda: twice(huey.rate_limit("limit", 0, 1, retry=False)),
}


@huey.task(context=True, **OPTIONS)
def task(is_marker, task):
    work(is_marker, {"task": task}, SIGNALS)


def send(is_marker):
    return task(is_marker).id


def holds_message():
    return huey.pending_count() + huey.scheduled_count()


def expire_claims():
    """A worker removes each message as it takes it."""
