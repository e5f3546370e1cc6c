"""Only a synchronous queue is replaced. Any other keeps its jobs in the run's Redis, where the tool sees them."""

from typing import Any

from .. import hooks
from . import report_job


def install(module: Any) -> None:
    @hooks.wrap_in_forks(module.Queue, "enqueue_job")
    def skip(original: Any, queue: Any, job: Any, *args: Any, **kwargs: Any) -> Any:
        if queue.is_async:
            return original(queue, job, *args, **kwargs)
        report_job(job.func_name)
        return job
