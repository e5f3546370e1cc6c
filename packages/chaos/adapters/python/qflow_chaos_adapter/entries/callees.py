"""Decides which entry a callee in the code of a test is."""

import inspect
import sys
from functools import cache
from types import BuiltinFunctionType, FunctionType, MethodType, ModuleType
from typing import Any

from ..pause import functions_run
from ..tool import run
from ..tool.project_files import file_of, is_of_project
from . import commands, queues, views
from .definitions import definition_of
from .offer import Entry, offered, offered_async

_NAMED = frozenset(run.settings["namedFunctions"])
_MOCKS = ("unittest.mock", "mock.mock")
_VIEW = Entry("handler", "view")


def stand_in_for(callee: Any, caller: str, is_awaited: bool) -> Any:
    """Returns the callee itself unless it may be an entry. `caller` names the function that makes the call."""
    if run.test is None or run.is_fork:
        return callee
    function = callee.__func__ if type(callee) is MethodType else callee
    if type(function) is not FunctionType:
        entry = _entry_of_object(callee, caller)
        return callee if entry is None else _stand_in(callee, entry, is_awaited)
    definition = _definition_of(function)
    owner = callee.__self__ if callee is not function else None
    entry = queues.task_run_by(callee, definition) or _entry_of(definition, owner, caller)
    may_be_view = views.may_be_view(callee)
    if entry is None and not may_be_view:
        return callee
    return _stand_in(callee, entry, is_awaited or inspect.iscoroutinefunction(function), may_be_view)


def _definition_of(function: FunctionType) -> FunctionType:
    """The wrapper of a decorator without `wraps` is local to that decorator."""
    is_local = "<locals>" in function.__qualname__
    return (is_local and definition_of(function, queues.function_of)) or function


def _entry_of_object(callee: Any, caller: str) -> Entry | None:
    """For a task, for the object that another decorator has returned, and for an object with its own `__call__`."""
    if queue := queues.queue_of(callee):
        # A task of Huey only enqueues, and one of Dramatiq has its own hook.
        return queues.entry_of_task(callee) if queue == "celery" else None
    kind = type(callee)
    if issubclass(kind, type | BuiltinFunctionType) or kind.__module__ in _MOCKS:
        return None
    if definition := definition_of(callee, queues.function_of):
        is_task = "tasks" in definition.__module__.split(".")
        return _entry_of(definition, None, caller, is_task)
    method = inspect.getattr_static(kind, "__call__", None)
    return _entry_of(_definition_of(method), callee, caller) if type(method) is FunctionType else None


def _stand_in(callee: Any, entry: Entry | None, is_async: bool, may_be_view: bool = False) -> Any:
    def call(*args: Any, **kwargs: Any) -> Any:
        __tracebackhide__ = True
        own = _VIEW if may_be_view and views.is_view(callee, args, kwargs) else entry
        if own is None:
            return callee(*args, **kwargs)
        return (offered_async if is_async else offered)(own, callee, args, kwargs)

    return call


def _entry_of(function: Any, owner: Any, caller: str, is_task: bool = False) -> Entry | None:
    """`owner` is the object of a method."""
    if not is_of_project(file_of(function.__module__)):
        return None
    inner = inspect.unwrap(function)
    if inspect.isgeneratorfunction(inner) or inspect.isasyncgenfunction(inner):
        return None
    name = f"{function.__module__}.{function.__qualname__}".replace(".<locals>", "")
    is_method = owner is not None
    address = None if is_method else f"{function.__module__}:{function.__qualname__}"
    if command := commands.command_of(function.__module__, owner):
        return Entry("command", command, address=address)
    if is_task or (not is_method and _serves_tasks(function)):
        return Entry("task", name, address=address)

    is_of_body = _is_body(caller) and not (is_method and _overrides_library(owner, function.__name__))
    if not (is_of_body or function.__name__ in _NAMED or "*" in _NAMED):
        return None
    code = functions_run.id_of(getattr(inner, "__code__", function.__code__))
    return Entry("function", name, address=address, is_of_body=is_of_body, code=code)


def _is_body(caller: str) -> bool:
    """A library for parameters appends their values to the name of a test."""
    name = str(run.test).partition("[")[0].replace("::", ".").rpartition(".")[2]
    return name == caller or name.startswith(f"{caller}_")


def _overrides_library(owner: Any, method: str) -> bool:
    """Tests prepare their rows with such methods, as with `save` and `create_user`."""
    bases = (owner if isinstance(owner, type) else type(owner)).__mro__
    return any(method in vars(base) and not is_of_project(file_of(base.__module__)) for base in bases)


def _serves_tasks(function: Any) -> bool:
    """A module of models may hold a task too. There only the functions that a task calls count."""
    tasks = _tasks_in(sys.modules[function.__module__])
    if "tasks" in function.__module__.split("."):
        return bool(tasks)
    return any(function.__name__ in task.__code__.co_names for task in tasks)


@cache
def _tasks_in(module: ModuleType) -> list[Any]:
    functions = [queues.function_of(value) for value in list(vars(module).values())]
    definitions = [_definition_of(one) for one in functions if type(one) is FunctionType]
    return [one for one in definitions if one.__module__ == module.__name__]
