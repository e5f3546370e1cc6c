"""Appends the `CoverageLine` of the contract. `coverage-state.ts` describes the state."""

from os import O_CREAT, O_RDWR, close, ftruncate, makedirs
from os import open as open_descriptor
from os.path import dirname, realpath
from types import CodeType, SimpleNamespace
from typing import Any

from ..tool import logs

_READ, _PAUSED = 1, 2
_STATE_BYTES = 12
_CO_OPTIMIZED = 0x1

# pyfakefs also replaces the functions that a module has imported by name.
_real = SimpleNamespace(path=realpath)


class Log:
    def __init__(self, settings: dict[str, Any]) -> None:
        self._path, self._service, self._root = settings["logFile"], settings["service"], settings["root"] + "/"
        self._changed = set(settings["files"])
        self._tails = set(map(_tail_of, self._changed))
        self._files: dict[str, str | None] = {}
        self._told: dict[tuple[str, int], int] = {}
        self._is_blind = False

    def map_state(self) -> None:
        """Shared memory spares each call of a function a system call, and forks inherit it."""
        from mmap import ACCESS_READ, mmap

        makedirs(dirname(self._path), exist_ok=True)
        descriptor = open_descriptor(f"{self._path}.state", O_RDWR | O_CREAT, 0o666)
        try:
            ftruncate(descriptor, _STATE_BYTES)
            self._state = memoryview(mmap(descriptor, _STATE_BYTES, access=ACCESS_READ)).cast("I")
        finally:
            close(descriptor)

    def is_paused(self) -> bool:
        return bool(self._state[_PAUSED])

    def load(self, name: str) -> str | None:
        """Tells the file of a code object once. Returns its real path if it has changed."""
        if name not in self._files:
            try:
                self._files[name] = None if name.startswith("<") else self._tell_file(_real.path(name))
            except Exception:
                self.go_blind()
        return self._files.get(name)

    def begin(self, file: str, line: int) -> None:
        reading = self._state[_READ]
        if not self._state[_PAUSED] and self._told.get((file, line)) != reading:
            self._append(file=file, line=line)
            self._told[file, line] = reading

    def go_blind(self) -> None:
        if not self._is_blind:
            self._is_blind = True
            self._append(service=self._service, isBlind=True)

    def _tell_file(self, file: str) -> str | None:
        is_installed = {"site-packages", "node_modules"} & set(file.removeprefix(self._root).split("/"))
        if (file.startswith(self._root) and not is_installed) or _tail_of(file) in self._tails:
            self._append(service=self._service, loaded=file)
        return file if file in self._changed else None

    def _append(self, **line: object) -> None:
        try:
            logs.append(self._path, line)
        except Exception:
            self.go_blind()


def is_function(code: CodeType) -> bool:
    """Modules, classes, comprehensions and annotations have code objects too."""
    name = code.co_name
    return bool(code.co_flags & _CO_OPTIMIZED) and (name == "<lambda>" or not name.startswith(("<", "__annotate__")))


def _tail_of(file: str) -> tuple[str, ...]:
    return tuple(file.split("/")[-2:])
