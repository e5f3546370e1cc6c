"""Finds the function that a decorator hides.

After `@logged` on `def pay`, the name `pay` may hold a function called `wrapper`, or an object. The original still lies
in a closure or an attribute of that value. It is the one function there whose own name leads back to the value.
"""

import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from inspect import getattr_static
from types import FunctionType, MethodType
from typing import Any

from ..tool.project_files import file_of, is_library

# The most decorators that may lie around a function.
_MOST_DEPTH = 6


def definition_of(callee: Any, function_of: Callable[[Any], Any]) -> FunctionType | None:
    """`function_of` gives the function of a task, since the name of that function holds the task."""
    for function in _functions_in(callee):
        if not is_library(file_of(function.__module__)):
            named = _value_at(function.__module__, function.__qualname__)
            if _unbound(callee) is _unbound(named) or _unbound(callee) is _unbound(function_of(named)):
                return function
    return None


def _unbound(value: Any) -> Any:
    return value.__func__ if type(value) in (MethodType, classmethod, staticmethod) else value


def _value_at(module: str, path: str) -> Any:
    value: Any = sys.modules.get(module)
    for name in path.split("."):
        value = getattr_static(value, name, None)
    return value


def _functions_in(callee: Any) -> Iterator[FunctionType]:
    level = [callee]
    seen: set[int] = set()
    for _ in range(_MOST_DEPTH):
        seen.update(map(id, level))
        yield from (one for one in level if type(one) is FunctionType)
        level = [part for one in level for part in _parts_of(one) if _may_wrap(part) and id(part) not in seen]


def _may_wrap(value: Any) -> bool:
    return callable(value) and not issubclass(type(value), type)


def _parts_of(value: Any) -> Iterator[Any]:
    """No code of the value runs, since a lazy object might query a store."""
    if type(value) is MethodType:
        yield value.__func__
    if type(value) is partial:
        yield from (value.func, *value.args)
    for cell in type(value) is FunctionType and value.__closure__ or ():
        with suppress(ValueError):
            yield cell.cell_contents
    with suppress(AttributeError):
        if type(getattr_static(value, "__dict__", None)) is not property:
            yield from list(object.__getattribute__(value, "__dict__").values())
    for slot in getattr(type(value), "__slots__", ()):
        with suppress(AttributeError):
            yield object.__getattribute__(value, slot)
