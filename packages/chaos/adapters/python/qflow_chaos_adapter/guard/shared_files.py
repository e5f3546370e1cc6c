"""For a worker without a sandbox: knows the files that its process has made, and reports those it replaces."""

import os
from os.path import dirname
from stat import S_ISREG
from typing import Any

from .. import hooks, tool
from ..tool import run
from .journal import status_of
from .paths import WRITING, entry_of, is_bytecode

_made: set[str] = set()
_told: set[str] = set()


def install() -> None:
    hooks.after_test(_told.clear)
    hooks.audit(
        {
            "open": _on_open,
            "os.rename": lambda _source, target, _folder, folder: _on_change(target, folder),
            "os.remove": _on_change,
            "os.mkdir": lambda path, _mode, folder: _on_change(path, folder, replaces=False),
            "sqlite3.connect": lambda path: _on_change(path, replaces=False),
        }
    )


def is_own(path: str) -> bool:
    """This process has made it, or a folder above it."""
    return path in _made or (path != "/" and is_own(dirname(path)))


def _on_open(file: Any, _mode: object, flags: int) -> None:
    if flags & WRITING and not isinstance(file, int):
        # No other worker can have made a file that is unique.
        _on_change(file, replaces=not flags & (os.O_APPEND | os.O_EXCL))


def _on_change(file: Any, folder: int = -1, replaces: bool = True) -> None:
    path = entry_of(file, folder)
    if is_bytecode(path) or file in run.logs:
        return
    status = status_of(path)
    if status is None:
        _made.add(path)
    # The guard of a fork tells the files of cases.
    if run.test is None or run.is_fork or path in _told:
        return
    _told.add(path)
    if replaces and (status is None or S_ISREG(status.st_mode)):
        tool.tell("write", path=path)
