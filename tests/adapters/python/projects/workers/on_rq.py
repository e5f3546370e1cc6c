from redis import Redis
from rq import Queue, Retry, get_current_job
from scenario import OPTIONS, URL, work

WORKER = f"rq.cli worker --url {URL}"

queue = Queue(connection=Redis.from_url(URL))


def task(is_marker):
    return work(is_marker, {"get_current_job": get_current_job}, {"return Retry(max)": lambda: Retry(max=2)})


def send(is_marker):
    return queue.enqueue(task, is_marker, retry=Retry(OPTIONS["retry"]) if OPTIONS.get("retry") else None).id


def holds_message():
    return queue.count + queue.started_job_registry.count + queue.scheduled_job_registry.count


def expire_claims():
    """The worker outlives the process of a job, and sees it die."""
