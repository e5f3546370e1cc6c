"""Refuses changes to files that are older than the run, and enters all other changes in the journal."""

import os
import sys
from fcntl import fcntl
from os import fsdecode, listdir, readlink
from os.path import join, realpath, split
from stat import S_ISCHR, S_ISDIR
from typing import Any

from .. import hooks, run, tool
from .birth import born_at_ms
from .journal import Journal, status_of
from .refusal import refuse

WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
_F_GETPATH_OF_MACOS = 50


def checks(journal: Journal) -> dict[str, hooks.Function]:
    def record(path: str) -> None:
        tool.tell("write", path=path)
        journal.record(path)

    def change(path: str) -> None:
        if is_bytecode(path):
            return
        status = status_of(path)
        if status is not None and born_at_ms(path, status) < run.settings["startedAtMs"]:
            refuse("file", path)
        record(path)

    def create(path: str) -> None:
        if status_of(path) is None and not is_bytecode(path):
            record(path)

    def move(path: str) -> None:
        change(path)
        if (status := status_of(path)) and S_ISDIR(status.st_mode):
            for name in listdir(path):
                move(join(path, name))

    def rename(source: Any, target: Any, source_folder: int, target_folder: int) -> None:
        move(entry_of(source, source_folder))
        change(entry_of(target, target_folder))

    def open_file(file: Any, _mode: object, flags: int) -> None:
        if isinstance(file, int) or not flags & WRITING or file in run.logs:
            return
        path = _content(file)
        status = status_of(path)
        if status is None or not (flags & os.O_EXCL or S_ISDIR(status.st_mode) or S_ISCHR(status.st_mode)):
            change(path)

    @hooks.wrap(os, "open")
    def open_by_whole_path(original: Any, path: Any, flags: int, *args: Any, **kwargs: Any) -> Any:
        # The audit event lacks the folder.
        if kwargs.get("dir_fd") is not None and flags & WRITING:
            path = entry_of(path, kwargs["dir_fd"])
        return original(path, flags, *args, **kwargs)

    return {
        "open": open_file,
        "os.rename": rename,
        "os.mkdir": lambda path, _mode, folder: create(entry_of(path, folder)),
        "sqlite3.connect": lambda path: create(_content(path)),
        **dict.fromkeys(("os.link", "os.symlink"), lambda _, path, *folders: create(entry_of(path, folders[-1]))),
        **dict.fromkeys(("os.remove", "os.rmdir"), lambda path, folder: change(entry_of(path, folder))),
        **dict.fromkeys(("os.chmod", "os.chown", "os.utime"), lambda path, *rest: change(_content(path, rest[-1]))),
        **dict.fromkeys(("os.truncate", "os.setxattr", "os.removexattr"), lambda path, *_: change(_content(path))),
    }


def is_bytecode(path: str) -> bool:
    """Without this cache, every fork would compile the modules that a request imports."""
    return "__pycache__" in path.split("/")[-2:]


def entry_of(path: Any, folder: int) -> str:
    """The absolute path of a name in its folder, which may be that of a link."""
    parent, name = split(fsdecode(path).rstrip("/") or "/")
    return join(realpath(parent if folder < 0 else join(_path_of(folder), parent)), name)


def _content(file: Any, folder: int = -1) -> str:
    return _path_of(file) if isinstance(file, int) else realpath(entry_of(file, folder))


def _path_of(descriptor: int) -> str:
    if sys.platform == "darwin":
        return fsdecode(fcntl(descriptor, _F_GETPATH_OF_MACOS, bytes(1024)).rstrip(b"\0"))
    return readlink(f"/proc/self/fd/{descriptor}")
