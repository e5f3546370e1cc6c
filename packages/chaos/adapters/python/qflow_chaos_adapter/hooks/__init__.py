"""Patches libraries once the application imports them. After `register("httpx", "clients.httpx:install")`, an `import
httpx` calls that function, which replaces methods through `wrap`. If this version of the library lacks one, a run of
tests stops with the cause `misfit`.
"""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import wraps
from importlib import import_module
from typing import Any
from weakref import WeakValueDictionary

from .. import tool
from ..tool import run
from . import imports

Function = Callable[..., Any]

_CO_COROUTINE = 0x80
_installing = ["python"]


def register(library: str, hook: str) -> None:
    """`hook` is "module:function" within the adapter."""

    def install(module: Any) -> None:
        file, function = hook.split(":")
        _installing.append(library)
        try:
            with fitting(library):
                getattr(import_module(f"..{file}", __package__), function)(module)
        finally:
            _installing.pop()

    # A project may have a module of its own with the name of a library, such as responses.py.
    imports.on_import(library, lambda module: None if _is_namesake(module) else install(module))


def _is_namesake(module: Any) -> bool:
    file = getattr(module, "__file__", "")
    return file is None or (
        file.startswith(run.directory + "/") and not any(part in file for part in ("-packages/", "/lib/python"))
    )


@contextmanager
def fitting(library: str) -> Iterator[None]:
    try:
        yield
    except (AttributeError, ImportError, TypeError) as error:
        name = library.partition(".")[0]
        if run.settings:
            tool.stop("misfit", library=name.lstrip("_"), version=_version_of(name), detail=str(error))
        if run.refuses:
            raise RuntimeError(f"qflow-chaos cannot guard the connections of {name} {_version_of(name)}") from error


def _version_of(package: str) -> str:
    from importlib.metadata import PackageNotFoundError, version

    if package in {"python", *sys.stdlib_module_names}:
        return sys.version.split()[0]
    try:
        return str(vars(sys.modules[package]).get("__version__") or version(package))
    except (KeyError, PackageNotFoundError):
        return "unknown"


class Event:
    def __init__(self) -> None:
        self._listeners: list[tuple[str, Callable[[], object]]] = []

    def __call__(self, listener: Callable[[], object]) -> None:
        self._listeners.append((_installing[-1], listener))

    def fire(self) -> None:
        for library, listener in self._listeners:
            with fitting(library):
                listener()


after_test = Event()
in_snapshot = Event()
in_revived_loop = Event()


def wrap(owner: Any, *names: str) -> Callable[[Function], None]:
    """Puts the decorated function in place of each name. Its first argument is the original."""

    def decorate(hook: Function) -> None:
        for name in names:
            original = getattr(owner, name)
            if isinstance(vars(owner).get(name), classmethod):
                setattr(owner, name, classmethod(_around(original.__func__, hook)))
            else:
                setattr(owner, name, _around(original, hook))

    return decorate


def wrap_in_forks(owner: Any, *names: str) -> Callable[[Function], None]:
    """As `wrap`, but the test process keeps the original behaviour."""

    def decorate(hook: Function) -> None:
        @wrap(owner, *names)
        def choose(original: Function, /, *args: Any, **kwargs: Any) -> Any:
            return hook(original, *args, **kwargs) if run.is_fork else original(*args, **kwargs)

    return decorate


def _around(original: Function, hook: Function) -> Function:
    def call(*args: Any, **kwargs: Any) -> Any:
        return hook(original, *args, **kwargs)

    async def call_async(*args: Any, **kwargs: Any) -> Any:
        return await hook(original, *args, **kwargs)

    is_async = hasattr(original, "__code__") and original.__code__.co_flags & _CO_COROUTINE
    return wraps(original)(call_async if is_async else call)


def audit(checks: dict[str, Function]) -> None:
    def check(event: str, arguments: tuple[Any, ...]) -> None:
        if event in checks:
            checks[event](*arguments)

    sys.addaudithook(check)


def instances(kind: Any) -> Callable[[], list[Any]]:
    """Returns a function that lists the living objects of a class."""
    living: WeakValueDictionary[int, Any] = WeakValueDictionary()

    @wrap(kind, "__init__")
    def remember(original: Function, self: Any, /, *args: Any, **kwargs: Any) -> None:
        original(self, *args, **kwargs)
        living[id(self)] = self

    return lambda: list(living.values())


_inherited: list[object] = []


def replace(owner: Any, **values: object) -> None:
    """Sets attributes that have to exist. A fork keeps the old values, whose finalizers belong to the test."""
    for name, value in values.items():
        old = getattr(owner, name)
        if run.is_fork:
            _inherited.append(old)
        setattr(owner, name, value)


def is_instance(value: object, module: str, name: str) -> bool:
    """Imports no module. The built-in `isinstance` would evaluate a lazy object, and believe a proxy."""
    return issubclass(type(value), getattr(sys.modules.get(module), name, ()))


def running_loop() -> Any:
    return sys.modules["asyncio"]._get_running_loop() if "asyncio" in sys.modules else None
