"""For a worker without a sandbox: knows the files that its process has made, and reports those it replaces."""

import os
from os.path import dirname
from stat import S_ISDIR, S_ISREG
from typing import Any

from .. import hooks, tool
from ..tool import run
from . import older_files
from .journal import status_of
from .paths import WRITING, content_of, entry_of, is_bytecode

_made: set[str] = set()
_told: set[str] = set()


def install() -> None:
    older_files.install()
    hooks.after_test(_told.clear)
    hooks.audit(
        {
            "open": _on_open,
            "os.rename": _on_rename,
            "os.remove": _on_remove,
            "os.rmdir": lambda path, folder: _tell_if_older(entry_of(path, folder), "remove"),
            "os.truncate": lambda file, _: (
                None if isinstance(file, int) else _tell_if_older(content_of(file), "replace")
            ),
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
        if not flags & os.O_EXCL and file not in run.logs:
            _tell_if_older(content_of(file), "append" if flags & os.O_APPEND and not flags & os.O_TRUNC else "replace")


def _on_rename(source: Any, target: Any, source_folder: int, target_folder: int) -> None:
    _on_change(target, target_folder)
    _tell_if_older(entry_of(source, source_folder), "remove")
    _tell_if_older(entry_of(target, target_folder), "replace")


def _on_remove(path: Any, folder: int) -> None:
    _on_change(path, folder)
    _tell_if_older(entry_of(path, folder), "remove")


def _tell_if_older(path: str, how: str) -> None:
    status = None if is_own(path) or is_bytecode(path) else status_of(path)
    # A nameless file is opened by its folder.
    if status is not None and (how == "remove" or not S_ISDIR(status.st_mode)):
        older_files.before_change(path, how)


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
