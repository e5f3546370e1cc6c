"""The attributes that tests have replaced, which give each mock its name."""

from types import FunctionType, ModuleType
from typing import Any

from .. import hooks
from . import report_use

_OF_RUNNERS = ("django.test.", "_pytest.", "pytest_django.")

_patches: dict[tuple[int, str], tuple[Any, Any]] = {}
names: dict[int, str] = {}


def add(target: Any, attribute: str, value: Any) -> None:
    _patches[id(target), attribute] = (target, value)


def _forget_undone() -> None:
    for key, (target, value) in list(_patches.items()):
        if getattr(target, "__dict__", {}).get(key[1]) is not value:
            del _patches[key]


def _watch() -> None:
    _forget_undone()
    for (_, attribute), (target, value) in _patches.items():
        name = names[id(value)] = f"{_name_of(target)}.{attribute}"
        if type(value) is not FunctionType:
            continue
        if hasattr(value, "mock"):
            names[id(value.mock)] = name
        elif not (value.__module__ or "").startswith(_OF_RUNNERS):
            _watch_function(target, attribute, name)


def _watch_function(target: Any, attribute: str, name: str) -> None:
    @hooks.wrap(target, attribute)
    def report_call(original: Any, /, *args: Any, **kwargs: Any) -> Any:
        report_use("mock", name)
        return original(*args, **kwargs)


def _name_of(target: Any) -> str:
    if isinstance(target, ModuleType):
        return target.__name__
    kind = target if isinstance(target, type) else type(target)
    return f"{kind.__module__}.{kind.__qualname__}"


hooks.after_test(_forget_undone)
hooks.in_snapshot(_watch)
