"""Runs hooks after the application has imported their libraries. The adapter itself imports none."""

import sys
from collections.abc import Callable
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any

Hook = Callable[[Any], None]

_hooks: dict[str, list[Hook]] = {}


def on_import(name: str, hook: Hook) -> None:
    _hooks.setdefault(name, []).append(hook)
    if name in sys.modules:
        hook(sys.modules[name])


class _Loader:
    """Stands for one import only, since several modules may share a loader."""

    def __init__(self, spec: ModuleSpec) -> None:
        self._spec = spec
        self._loader: Any = spec.loader

    def __getattr__(self, name: str) -> Any:
        return getattr(self._loader, name)

    def exec_module(self, module: ModuleType) -> None:
        self._spec.loader = module.__loader__ = self._loader
        self._loader.exec_module(module)
        for hook in _hooks[self._spec.name]:
            hook(module)


class _Finder:
    def __init__(self) -> None:
        self._searching: set[str] = set()

    def find_spec(self, name: str, path: Any = None, target: ModuleType | None = None) -> ModuleSpec | None:
        # pytest puts its finder first, which would then load every package that has a plugin without its hooks.
        if sys.meta_path[0] is not self and self in sys.meta_path:
            sys.meta_path[:] = [self, *(finder for finder in sys.meta_path if finder is not self)]
        # The finder of a tracing library searches again from the start.
        if name not in _hooks or name in self._searching:
            return None
        self._searching.add(name)
        try:
            return self._hooked_spec(name, path, target)
        finally:
            self._searching.discard(name)

    def _hooked_spec(self, name: str, path: Any, target: ModuleType | None) -> ModuleSpec | None:
        for finder in sys.meta_path[sys.meta_path.index(self) + 1 :]:
            spec = finder.find_spec(name, path, target) if hasattr(finder, "find_spec") else None
            if spec is not None:
                if spec.loader is not None:
                    spec.loader = _Loader(spec)  # type: ignore[assignment]
                return spec
        return None


sys.meta_path.insert(0, _Finder())
