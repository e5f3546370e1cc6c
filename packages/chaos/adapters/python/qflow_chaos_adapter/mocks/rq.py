"""Only a synchronous queue is replaced. Any other keeps its jobs in the run's Redis, where the tool sees them."""

from typing import Any

from .. import hooks
from . import queued, report_job


def install(module: Any) -> None:
    @hooks.wrap_in_forks(module.Queue, "enqueue_job")
    def skip(original: Any, queue: Any, job: Any, *args: Any, **kwargs: Any) -> Any:
        # A job may wait for others, or for the caller to send its pipeline.
        if not job._dependency_ids and kwargs.get("pipeline") is None:
            queued.keep(job.func_name, queued.Job("rq", (job,), tuple(job.args), job.kwargs))
        if queue.is_async:
            return original(queue, job, *args, **kwargs)
        report_job(job.func_name)
        return job
