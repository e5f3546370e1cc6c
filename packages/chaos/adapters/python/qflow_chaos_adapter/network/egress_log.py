"""Appends the `EgressLine` of the contract."""

import sys
from contextlib import suppress
from json import dumps
from os import O_APPEND, O_CREAT, O_WRONLY, close, fstat, getpid, register_at_fork, write
from os import open as open_descriptor

from ..tool import run
from . import hosts

# Above this size the log gets no repeated attempts, and above twice this size nothing.
_FULL_BYTES = 8 * 2**20
_MOST_ADDRESSES = 1000
_MOST_HOST_LENGTH = 253

_logged: set[str] = set()


def log_pids() -> None:
    def log_pid() -> None:
        _append(dumps({"pid": getpid()}), 2 * _FULL_BYTES)

    def log_fork() -> None:
        caller = sys._getframe().f_back
        # A fork of `subprocess` becomes another program, which may have no adapter.
        if caller is None or caller.f_globals.get("__name__") != "subprocess":
            log_pid()

    log_pid()
    register_at_fork(after_in_child=log_fork)


def log_address(name: str, port: object, is_refused: bool, is_native: bool) -> None:
    host = "localhost" if hosts.is_local(name) else name[:_MOST_HOST_LENGTH]
    address = {"host": host, "port": port} if isinstance(port, int) and 0 < port < 2**16 else {"host": host}
    line = dumps({**address, "isNative": True} if is_native and run.pass_file and not is_refused else address)
    if line not in _logged and len(_logged) < _MOST_ADDRESSES:
        _logged.add(line)
        _append(line, 2 * _FULL_BYTES)
    elif is_refused:
        _append(line, _FULL_BYTES)


def _append(line: str, most_bytes: int) -> None:
    with suppress(OSError):
        descriptor = open_descriptor(run.egress["logFile"], O_WRONLY | O_APPEND | O_CREAT, 0o666)
        try:
            # A single write keeps the lines of several processes apart.
            if fstat(descriptor).st_size < most_bytes:
                write(descriptor, f"{line}\n".encode())
        finally:
            close(descriptor)
