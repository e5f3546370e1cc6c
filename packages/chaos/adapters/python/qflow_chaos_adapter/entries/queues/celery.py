import inspect
from contextvars import ContextVar
from typing import Any

from ... import hooks
from ..deliveries import Message, signal_of
from ..offer import Entry
from . import entry_in, entry_makers, run_as

# `retry(throw=False)` returns its exception, and the task may drop that.
_unraised: ContextVar[list[Exception]] = ContextVar("unraised")
_makes_up_id = ContextVar("makes_up_id", default=False)


class _Message(Message):
    def __init__(self, task: Any, message_id: str, headers: Any) -> None:
        self._task = task.app.tasks[task.name]
        self._request = {
            "id": message_id,
            "root_id": message_id,
            "task": task.name,
            "headers": headers,
            "retries": 0,
            "is_eager": True,
            "delivery_info": {"is_eager": True},
        }
        # A retry may have other arguments.
        self._signature: Any = None

    def run(self, /, *args: Any, **kwargs: Any) -> None:
        from celery.app.trace import build_tracer

        if self._signature is not None:
            args, kwargs = self._signature.args, self._signature.kwargs
        _unraised.set([])
        # `apply` would run each retry at once.
        trace = build_tracer(self._task.name, self._task, eager=True, propagate=False, app=self._task.app)
        failure = trace(self._request["id"], args, kwargs, dict(self._request)).info
        if _unraised.get():
            raise _unraised.get()[-1]
        if failure is not None and not self._is_lost(failure.retval):
            raise failure.retval

    def _is_lost(self, error: Exception) -> bool:
        """A message that is acknowledged already cannot go back to its queue. No failure is recorded either."""
        option = signal_of(error).get("needs")
        return option is not None and not getattr(self._task, option, True)

    def is_retried(self, error: Exception) -> bool:
        from celery.exceptions import Reject, Retry

        if isinstance(error, Retry) and error.sig is not None:
            self._signature = error.sig
            self._request["retries"] += 1
            return True
        return isinstance(error, Reject) and bool(error.requeue)


def entry_of(task: Any, task_id: str | None = None, headers: Any = None) -> Entry | None:
    """A test that chooses the id may have stored it for the task, so each message gets that one."""
    function = task.run
    entry = entry_in(
        "celery",
        function,
        lambda option: getattr(task, option, None),
        None if inspect.iscoroutinefunction(function) else lambda own: _Message(task, task_id or own, headers),
    )
    # Celery names a task after its outermost function, which may be the wrapper of a decorator.
    is_of_wrapper = entry and task.name.rpartition(".")[2] == task.__name__ != entry.name.rpartition(".")[2]
    return (
        entry
        if entry is None or (is_of_wrapper and getattr(task, "_decorated", False))
        else entry._replace(name=task.name)
    )


def install(module: Any) -> None:
    """An eager `delay` ends in `apply` too."""

    entry_makers["celery"] = entry_of

    @hooks.wrap(module.Task, "apply")
    def apply(original: Any, task: Any, /, args: Any = None, kwargs: Any = None, *more: Any, **options: Any) -> Any:
        def call(*own: Any, **keywords: Any) -> Any:
            return original(task, own, keywords, *more, **options)

        # `apply_async` makes up an id where the test gives none.
        chosen_id = None if _makes_up_id.get() else options.get("task_id")
        return run_as(entry_of(task, chosen_id, options.get("headers")), call, args or (), kwargs or {})

    @hooks.wrap(module.Task, "apply_async")
    def send(original: Any, task: Any, /, *args: Any, **options: Any) -> Any:
        token = _makes_up_id.set(options.get("task_id") is None)
        try:
            return original(task, *args, **options)
        finally:
            _makes_up_id.reset(token)

    @hooks.wrap_in_forks(module.Task, "retry")
    def retry(original: Any, task: Any, /, *args: Any, **options: Any) -> Any:
        error = original(task, *args, **options)
        _unraised.get([]).append(error)
        return error
