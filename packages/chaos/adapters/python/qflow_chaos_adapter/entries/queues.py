"""The tasks of Celery, RQ, Huey, Dramatiq and Django. A test may call one itself, or let its queue run it at once."""

import inspect
import sys
from functools import wraps
from types import FunctionType, MethodType
from typing import Any

from .. import hooks, run
from ..forks.threads import RLock
from .files import file_of, is_library
from .offer import Entry, offered, offered_async

# For each class of a task: its module, its name, and the attribute that holds its function.
_TASKS = (
    ("celery.local", "Proxy", "run"),
    ("celery.app.task", "Task", "run"),
    ("huey.api", "TaskWrapper", "func"),
    ("dramatiq.actor", "Actor", "fn"),
    ("django.tasks.base", "Task", "func"),
)


def _kind_of(value: Any) -> tuple[str, str] | None:
    """Returns the library of a task, and the attribute that holds its function."""
    for module, name, attribute in _TASKS:
        if module in sys.modules and issubclass(type(value), getattr(sys.modules[module], name, ())):
            return module.partition(".")[0], attribute
    return None


def function_of(value: Any) -> Any:
    """Returns the function of a task, or None for any other value."""
    if type(value) is FunctionType:
        # The decorator of RQ adds this attribute.
        return value if "rq" in sys.modules and "delay" in vars(value) else None
    kind = _kind_of(value)
    return kind and getattr(value, kind[1], None)


def _entry_of(function: Any, name: str | None = None, **facts: Any) -> Entry | None:
    if function is None or is_library(file_of(function.__module__)):
        return None
    path = getattr(function, "__qualname__", "")
    own_name = f"{function.__module__}.{path}".replace(".<locals>", "")
    address = None if "." in path else f"{function.__module__}:{path}"
    return Entry("task", name or own_name, address=address, described_by=function, **facts)


def _entry_of_task(task: Any) -> Entry | None:
    function = function_of(task)
    library = (_kind_of(task) or ("rq",))[0]
    if function is None or library != "celery":
        # Dramatiq acknowledges a message only after its work.
        return _entry_of(function, is_redelivered=library == "dramatiq")

    def repeat(*args: Any, **kwargs: Any) -> Any:
        # Only this way runs the retries that a worker would.
        return task.apply(args, kwargs, throw=False)

    is_async = inspect.iscoroutinefunction(function)
    return _entry_of(function, task.name, is_redelivered=bool(task.acks_late), repeat=None if is_async else repeat)


def task_of(callee: Any) -> Entry | None:
    """For an object that a test calls. That of Huey only enqueues, and that of Dramatiq has its own hook."""
    return _entry_of_task(callee) if (_kind_of(callee) or ("",))[0] == "celery" else None


def task_run_by(callee: Any) -> Entry | None:
    """For a function or a method that a test calls, such as `task.run`."""
    if type(callee) is MethodType:
        is_direct = callee.__name__ == "call_local" or function_of(callee.__self__) == callee
        return _entry_of_task(callee.__self__) if is_direct else None
    task = vars(sys.modules.get(callee.__module__, sys)).get(callee.__name__)
    return _entry_of_task(task) if function_of(task) is not None else None


def _run(entry: Entry | None, callee: Any, args: Any, kwargs: Any) -> Any:
    return callee(*args, **kwargs) if entry is None else offered(entry, callee, tuple(args), dict(kwargs))


def follow_celery(module: Any) -> None:
    """An eager `delay` ends here too."""

    @hooks.wrap(module.Task, "apply")
    def apply(original: Any, task: Any, /, args: Any = None, kwargs: Any = None, *more: Any, **options: Any) -> Any:
        def call(*own: Any, **keywords: Any) -> Any:
            return original(task, own, keywords, *more, **options)

        return _run(_entry_of_task(task), call, args or (), kwargs or {})


def follow_rq(module: Any) -> None:
    @hooks.wrap(module.Job, "_execute")
    def execute(original: Any, job: Any) -> Any:
        if inspect.iscoroutinefunction(job.func):
            return original(job)
        entry = _entry_of(job.func, is_redelivered=bool(job.retries_left), repeat=job.func)
        return _run(entry, lambda *_, **__: original(job), job.args, job.kwargs)


def follow_huey(api: Any) -> None:
    @hooks.wrap(api.TaskWrapper, "create_task")
    def create(original: Any, wrapper: Any, function: Any, *args: Any, **kwargs: Any) -> Any:
        def call(*own: Any, **keywords: Any) -> Any:
            return _run(_entry_of(function), function, own, keywords)

        # Huey names the task after this function.
        return original(wrapper, wraps(function)(call), *args, **kwargs)


def follow_dramatiq(module: Any) -> None:
    in_turn = RLock()

    @hooks.wrap(module.Actor, "__call__")
    def call(original: Any, actor: Any, /, *args: Any, **kwargs: Any) -> Any:
        entry = None if run.is_fork or run.requests_under_way else _entry_of_task(actor)
        if entry is None:
            return original(actor, *args, **kwargs)
        # The other threads of a worker would change the stores during a pause.
        with in_turn:
            return _run(entry._replace(is_in_worker=True), MethodType(original, actor), args, kwargs)


def follow_django_tasks(module: Any) -> None:
    @hooks.wrap(module.Task, "call")
    def call(original: Any, task: Any, /, *args: Any, **kwargs: Any) -> Any:
        return _run(_entry_of_task(task), MethodType(original, task), args, kwargs)

    @hooks.wrap(module.Task, "acall")
    async def call_async(original: Any, task: Any, /, *args: Any, **kwargs: Any) -> Any:
        entry, callee = _entry_of_task(task), MethodType(original, task)
        return await (offered_async(entry, callee, args, kwargs) if entry else callee(*args, **kwargs))
