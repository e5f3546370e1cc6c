"""An eager task would pass for a part of the request, and a published one would reach a worker many times."""

from typing import Any

from .. import hooks
from . import report_job


def report_tasks(module: Any) -> None:
    @hooks.wrap_in_forks(module.Task, "apply_async")
    def skip(_original: Any, task: Any, /, *_args: Any, **options: Any) -> Any:
        return _pending(task.name, options)


def report_tasks_by_name(module: Any) -> None:
    @hooks.wrap_in_forks(module.Celery, "send_task")
    def skip(_original: Any, _app: Any, /, name: str, *_args: Any, **options: Any) -> Any:
        return _pending(name, options)


def report_workflows(canvas: Any) -> None:
    """An eager workflow runs its tasks past `apply_async`."""

    def skip(_original: Any, workflow: Any, /, *_args: Any, **options: Any) -> Any:
        return _pending(workflow["task"], options)

    for kind in (canvas._chain, canvas.group, canvas.chord):
        hooks.wrap_in_forks(kind, "apply_async")(skip)


def _pending(name: str, options: dict[str, Any]) -> Any:
    from celery.result import EagerResult
    from kombu import uuid

    report_job(name)
    return EagerResult(options.get("task_id") or uuid(), None, "PENDING")
