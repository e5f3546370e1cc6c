"""Enters each change of a case in the journal, and refuses a change that could not be undone safely."""

import os
from os import listdir
from os.path import join
from stat import S_ISCHR, S_ISDIR
from typing import Any

from .. import hooks, tool
from ..tool import run
from . import shared_files
from .journal import Journal, status_of
from .paths import WRITING, content_of, entry_of, is_bytecode
from .refusal import refuse

_MOST_UNDONE_BYTES = 16 * 2**20


def checks(journal: Journal) -> dict[str, hooks.Function]:
    def record(path: str) -> None:
        if run.shares_files:
            tool.tell("write", path=path)
        journal.record(path)

    def change(path: str) -> None:
        if is_bytecode(path):
            return
        status = status_of(path)
        if status is not None and not _may_change(path, status):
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
        path = content_of(file)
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
        "sqlite3.connect": lambda path: create(content_of(path)),
        **dict.fromkeys(("os.link", "os.symlink"), lambda _, path, *folders: create(entry_of(path, folders[-1]))),
        **dict.fromkeys(("os.remove", "os.rmdir"), lambda path, folder: change(entry_of(path, folder))),
        **dict.fromkeys(("os.chmod", "os.chown", "os.utime"), lambda path, *rest: change(content_of(path, rest[-1]))),
        **dict.fromkeys(("os.truncate", "os.setxattr", "os.removexattr"), lambda path, *_: change(content_of(path))),
    }


def _may_change(path: str, status: os.stat_result) -> bool:
    return status.st_size <= _MOST_UNDONE_BYTES if run.is_sandboxed else shared_files.is_own(path)
