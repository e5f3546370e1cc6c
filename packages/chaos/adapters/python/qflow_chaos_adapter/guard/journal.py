"""The state of each file before a fork changes it. Another process puts it back, since the fork gets killed."""

import marshal
import os
from contextlib import suppress
from io import BytesIO, FileIO
from os import (
    O_APPEND,
    chmod,
    fstat,
    ftruncate,
    listdir,
    lstat,
    mkdir,
    pread,
    readlink,
    rmdir,
    stat_result,
    symlink,
    unlink,
    urandom,
    utime,
    write,
)
from os import open as open_descriptor
from os.path import dirname
from stat import S_IFMT, S_IMODE, S_ISDIR, S_ISLNK, S_ISREG
from typing import Any

from ..hooks.originals import RLock

_TEMPORARY = os.environ.get("TMPDIR") or "/tmp"


class Journal:
    def __init__(self) -> None:
        self.descriptor = nameless_file(O_APPEND)
        self._recorded: set[str] = set()
        self._lock = RLock()

    def record(self, path: str) -> None:
        with self._lock:
            if path not in self._recorded:
                write(self.descriptor, marshal.dumps((path, _state_of(path))))
                self._recorded.add(path)

    def undo(self) -> None:
        written = BytesIO(pread(self.descriptor, fstat(self.descriptor).st_size, 0))
        entries = []
        # A kill may have cut the last entry short. Its change had not begun then.
        with suppress(EOFError):
            while True:
                entries.append(marshal.load(written))
        for path, state in reversed(entries):
            with suppress(OSError):
                if state is None:
                    _remove(path)
                else:
                    _put_back(path, *state)
        ftruncate(self.descriptor, 0)


def nameless_file(flags: int = 0) -> int:
    if hasattr(os, "O_TMPFILE"):
        # A kill between the two steps below would leave the file.
        with suppress(OSError):
            return open_descriptor(_TEMPORARY, os.O_RDWR | os.O_TMPFILE | flags, 0o600)
    path = f"{_TEMPORARY}/qflow-chaos-{urandom(8).hex()}"
    descriptor = open_descriptor(path, os.O_RDWR | os.O_CREAT | os.O_EXCL | flags, 0o600)
    unlink(path)
    return descriptor


def status_of(path: str) -> stat_result | None:
    try:
        return lstat(path)
    except (FileNotFoundError, NotADirectoryError):
        return None


def _state_of(path: str) -> Any:
    status = status_of(path)
    if status is None:
        return None
    content: str | bytes = readlink(path) if S_ISLNK(status.st_mode) else b""
    if S_ISREG(status.st_mode):
        with FileIO(path) as file:
            content = file.readall()
    return status.st_mode, status.st_ino, (status.st_atime_ns, status.st_mtime_ns), content


def _put_back(path: str, mode: int, inode: int, times_ns: tuple[int, int], content: Any) -> None:
    # The same file is rewritten in place, since the test may have it open.
    if now := status_of(path):
        if S_IFMT(now.st_mode) != S_IFMT(mode) or S_ISLNK(mode) or (S_ISREG(mode) and now.st_ino != inode):
            _remove(path)
        else:
            chmod(path, 0o700)
    _make_folder(path if S_ISDIR(mode) else dirname(path))
    if S_ISLNK(mode):
        symlink(content, path)
        return
    if S_ISREG(mode):
        with FileIO(path, "w") as file:
            file.write(content)
    chmod(path, S_IMODE(mode))
    utime(path, ns=times_ns)


def _make_folder(path: str) -> None:
    if status_of(path) is None:
        _make_folder(dirname(path))
        mkdir(path)


def _remove(path: str) -> None:
    if S_ISDIR(lstat(path).st_mode):
        for name in listdir(path):
            _remove(f"{path}/{name}")
        rmdir(path)
    else:
        unlink(path)
