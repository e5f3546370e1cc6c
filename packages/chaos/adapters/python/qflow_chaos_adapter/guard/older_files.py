"""For a worker without a sandbox: tells the tool before a test changes a file that its process has not made.

The tool puts a replaced file back after the workers. The bytes that a test appends go to a nameless file instead.
"""

import builtins
import io
import os
from _thread import _local
from collections.abc import Iterator
from contextlib import contextmanager
from functools import update_wrapper
from typing import Any

from .. import tool
from ..tool import run
from .journal import nameless_file

_told: set[tuple[str, str]] = set()
_dropped: set[str] = set()
_opening = _local()


def install() -> None:
    builtins.open = io.open = _Dropping(io.open)
    os.open = _Dropping(os.open)
    os.supports_dir_fd.add(os.open)


@contextmanager
def untold() -> Iterator[None]:
    """For the undo of a case, which changes no older file, and has to work when the tool is gone."""
    _opening.is_untold = True
    try:
        yield
    finally:
        _opening.is_untold = False


def before_change(path: str, how: str) -> None:
    if run.is_fork or getattr(_opening, "is_untold", False):
        return
    if (path, how) not in _told:
        _told.add((path, how))
        # Once a test has replaced a file, its appends are undone with that.
        _dropped.discard(path)
        if tool.tell("change", path=path, how=how)["isDropped"]:
            _dropped.add(path)
    _opening.is_dropped = path in _dropped


class _Dropping:
    """An audit hook cannot change the file that is opened. Unlike a function, this object never becomes a method."""

    def __init__(self, original: Any) -> None:
        update_wrapper(self, original)
        self._original = original

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        _opening.is_dropped = False
        opened = self._original(*args, **kwargs)
        if _opening.is_dropped:
            _opening.is_dropped = False
            nowhere = nameless_file(os.O_APPEND)
            os.dup2(nowhere, opened if isinstance(opened, int) else opened.fileno(), inheritable=False)
            os.close(nowhere)
        return opened
