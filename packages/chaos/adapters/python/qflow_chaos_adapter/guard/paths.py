"""Turns the arguments of audit events into absolute paths."""

import os
import sys
from fcntl import fcntl
from os import fsdecode, readlink
from os.path import join, realpath, split
from typing import Any

WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
_F_GETPATH_OF_MACOS = 50


def is_bytecode(path: str) -> bool:
    """Without this cache, every fork would compile the modules that a request imports."""
    return "__pycache__" in path.split("/")[-2:]


def entry_of(path: Any, folder: int) -> str:
    """The absolute path of a name in its folder, which may be that of a link."""
    parent, name = split(fsdecode(path).rstrip("/") or "/")
    return join(realpath(parent if folder < 0 else join(_path_of(folder), parent)), name)


def content_of(file: Any, folder: int = -1) -> str:
    return _path_of(file) if isinstance(file, int) else realpath(entry_of(file, folder))


def _path_of(descriptor: int) -> str:
    if sys.platform == "darwin":
        return fsdecode(fcntl(descriptor, _F_GETPATH_OF_MACOS, bytes(1024)).rstrip(b"\0"))
    return readlink(f"/proc/self/fd/{descriptor}")
