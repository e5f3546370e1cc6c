"""Django's tasks, and the package `django-tasks`, which has the same classes."""

from types import MethodType
from typing import Any

from ... import hooks
from ..offer import Entry, offered_async
from . import entry_in, entry_makers, run_as


def entry_of(task: Any) -> Entry | None:
    return entry_in("django", task.func)


def install(module: Any) -> None:
    entry_makers["django"] = entry_of

    @hooks.wrap(module.Task, "call")
    def call(original: Any, task: Any, /, *args: Any, **kwargs: Any) -> Any:
        return run_as(entry_of(task), MethodType(original, task), args, kwargs)

    @hooks.wrap(module.Task, "acall")
    async def call_async(original: Any, task: Any, /, *args: Any, **kwargs: Any) -> Any:
        entry, callee = entry_of(task), MethodType(original, task)
        return await (offered_async(entry, callee, args, kwargs) if entry else callee(*args, **kwargs))
