"""The tasks of Celery, RQ, Huey, Dramatiq and Django. A test may call one itself, or let its queue run it at once."""

import sys
from collections.abc import Callable
from types import FunctionType, MethodType
from typing import Any

from ...hooks import is_instance
from ...tool.project_files import file_of, is_library
from .. import deliveries
from ..definitions import definition_of
from ..offer import Entry, offered

# For each class of a task: its module, its name, its queue, and the attribute that holds its function.
_TASKS = (
    ("celery.local", "Proxy", "celery", "run"),
    ("celery.app.task", "Task", "celery", "run"),
    ("huey.api", "TaskWrapper", "huey", "func"),
    ("dramatiq.actor", "Actor", "dramatiq", "fn"),
    ("django.tasks.base", "Task", "django", "func"),
    ("django_tasks.base", "Task", "django", "func"),
)

# The hook of each queue registers its `entry_of` here.
entry_makers: dict[str | None, Callable[[Any], Entry | None]] = {}


def _kind_of(value: Any) -> tuple[str, str] | None:
    """Returns the queue of a task, and the attribute that holds its function."""
    for module, name, queue, attribute in _TASKS:
        if is_instance(value, module, name):
            return queue, attribute
    return None


def queue_of(value: Any) -> str | None:
    if type(value) is FunctionType:
        # The decorator of RQ adds this attribute.
        return "rq" if "rq" in sys.modules and "delay" in vars(value) else None
    return (_kind_of(value) or (None,))[0]


def function_of(value: Any) -> Any:
    """Returns the function of a task, or None for any other value."""
    kind = _kind_of(value)
    if kind is None:
        return value if queue_of(value) else None
    return getattr(value, kind[1], None)


def entry_of_task(task: Any) -> Entry | None:
    """None for any other value, and for the task of a library."""
    # This look comes first: it makes a lazy task of Celery load the module whose hook registers that queue.
    if function_of(task) is None:
        return None
    make_entry = entry_makers.get(queue_of(task))
    return make_entry(task) if make_entry else None


def task_run_by(callee: Any, definition: FunctionType) -> Entry | None:
    """For a function or a method that a test calls, such as `task.run`."""
    if type(callee) is MethodType:
        is_direct = callee.__name__ == "call_local" or function_of(callee.__self__) == callee
        return entry_of_task(callee.__self__) if is_direct else None
    return entry_of_task(vars(sys.modules.get(definition.__module__, sys)).get(definition.__name__))


def entry_in(
    queue: str,
    function: Any,
    option: Callable[[str], object] = lambda _: None,
    new_message: Callable[[str], deliveries.Message] | None = None,
) -> Entry | None:
    """`option` gives a setting of the task by its name. Without `new_message`, cases repeat the call of the test."""
    definition = definition_of(function, function_of)
    # A callable object has the name of its class.
    named = definition or (function if hasattr(function, "__qualname__") else type(function))
    if is_library(file_of(named.__module__)):
        return None
    return Entry(
        "task",
        f"{named.__module__}.{named.__qualname__}".replace(".<locals>", ""),
        address=f"{named.__module__}:{named.__qualname__}" if definition and "." not in named.__qualname__ else None,
        is_redelivered=deliveries.outlasts_crash(queue, option),
        has_known_queue=True,
        repeat=new_message and deliveries.delivery_of(new_message),
        described_by=function,
    )


def run_as(entry: Entry | None, callee: Any, args: Any, kwargs: Any) -> Any:
    return callee(*args, **kwargs) if entry is None else offered(entry, callee, tuple(args), dict(kwargs))
