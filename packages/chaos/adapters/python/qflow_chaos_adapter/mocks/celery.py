"""An eager task would pass for a part of the request, and a published one would reach a worker many times."""

from typing import Any

from .. import hooks
from . import queued, report_job


def report_tasks(module: Any) -> None:
    @hooks.wrap_in_forks(module.Task, "apply_async")
    def skip(_original: Any, task: Any, /, args: Any = None, kwargs: Any = None, *_more: Any, **options: Any) -> Any:
        return _kept(task, args, kwargs, options)


def report_tasks_by_name(module: Any) -> None:
    @hooks.wrap_in_forks(module.Celery, "send_task")
    def skip(
        _original: Any, app: Any, /, name: str, args: Any = None, kwargs: Any = None, *more: Any, **options: Any
    ) -> Any:
        # A third argument is the countdown.
        is_known = name in app.tasks and not any(more)
        return _kept(app.tasks[name], args, kwargs, options) if is_known else _pending(name, options)


def report_workflows(canvas: Any) -> None:
    """An eager workflow runs its tasks past `apply_async`."""

    def skip(_original: Any, workflow: Any, /, *_args: Any, **options: Any) -> Any:
        return _pending(workflow["task"], options)

    for kind in (canvas._chain, canvas.group, canvas.chord):
        hooks.wrap_in_forks(kind, "apply_async")(skip)


def _kept(task: Any, args: Any, kwargs: Any, options: dict[str, Any]) -> Any:
    result = _pending(task.name, options)
    if not options.get("countdown") and not options.get("eta"):
        parts = (task, result.id, options.get("headers"))
        queued.keep(task.name, queued.Job("celery", parts, tuple(args or ()), dict(kwargs or {})))
    return result


def _pending(name: str, options: dict[str, Any]) -> Any:
    from celery.result import EagerResult
    from kombu import uuid

    report_job(name)
    return EagerResult(options.get("task_id") or uuid(), None, "PENDING")
