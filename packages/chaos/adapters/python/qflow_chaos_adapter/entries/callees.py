"""Decides which entry a callee in the code of a test is."""

import inspect
import sys
from functools import cache
from types import FunctionType, MethodType, ModuleType
from typing import Any

from .. import run
from . import commands, functions_run, queues, views
from .files import file_of, is_of_project
from .offer import Entry, offered, offered_async

_NAMED = frozenset(run.settings["namedFunctions"])
_VIEW = Entry("handler", "view")


def stand_in_for(callee: Any, caller: str, is_awaited: bool) -> Any:
    """Returns the callee itself unless it may be an entry. `caller` names the function that makes the call."""
    if run.test is None or run.is_fork:
        return callee
    kind = type(callee)
    if kind is not FunctionType and kind is not MethodType:
        task = queues.task_of(callee)
        return callee if task is None else _stand_in(callee, task, is_awaited)
    function = callee.__func__ if kind is MethodType else callee
    if type(function) is not FunctionType:
        return callee
    entry = queues.task_run_by(callee) or _entry_of(callee, function, caller)
    may_be_view = views.may_be_view(callee)
    if entry is None and not may_be_view:
        return callee
    return _stand_in(callee, entry, is_awaited or inspect.iscoroutinefunction(function), may_be_view)


def _stand_in(callee: Any, entry: Entry | None, is_async: bool, may_be_view: bool = False) -> Any:
    def call(*args: Any, **kwargs: Any) -> Any:
        __tracebackhide__ = True
        own = _VIEW if may_be_view and views.is_view(callee, args, kwargs) else entry
        if own is None:
            return callee(*args, **kwargs)
        return (offered_async if is_async else offered)(own, callee, args, kwargs)

    return call


def _entry_of(callee: Any, function: Any, caller: str) -> Entry | None:
    if not is_of_project(file_of(function.__module__)):
        return None
    inner = inspect.unwrap(function)
    if inspect.isgeneratorfunction(inner) or inspect.isasyncgenfunction(inner):
        return None
    name = f"{function.__module__}.{function.__qualname__}".replace(".<locals>", "")
    is_method = callee is not function
    address = None if is_method else f"{function.__module__}:{function.__qualname__}"
    owner = callee.__self__ if is_method else None
    if command := commands.command_of(function.__module__, owner):
        return Entry("command", command, address=address)
    if not is_method and _serves_tasks(function):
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
    return [one for one in functions if type(one) is FunctionType and one.__module__ == module.__name__]
