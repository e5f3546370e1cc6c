"""Tells the tool of each file that a test replaces or removes, since workers share one file system."""

import os
from stat import S_ISREG
from typing import Any

from .. import hooks, run, tool
from .files import WRITING, entry_of, is_bytecode
from .journal import status_of

_known: set[str] = set()


def install() -> None:
    hooks.after_test(_known.clear)
    hooks.audit(
        {
            "open": _on_open,
            "os.rename": lambda _source, target, _folder, folder: _tell(target, folder),
            "os.remove": _tell,
        }
    )


def _on_open(file: Any, _mode: object, flags: int) -> None:
    if flags & WRITING and not flags & os.O_APPEND and not isinstance(file, int):
        _tell(file, is_unique=bool(flags & os.O_EXCL))


def _tell(file: Any, folder: int = -1, is_unique: bool = False) -> None:
    """The guard of a fork tells the files of cases. No other worker can have made a file that is unique."""
    if run.test is None or run.is_fork:
        return
    path = entry_of(file, folder)
    if path in _known or is_bytecode(path) or file in run.logs:
        return
    _known.add(path)
    status = status_of(path)
    if not is_unique and (status is None or S_ISREG(status.st_mode)):
        tool.tell("write", path=path)
