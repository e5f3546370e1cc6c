"""Appends the `EgressLine` of the contract."""

import sys
from contextlib import suppress
from os import getpid, register_at_fork

from ..tool import logs, run
from . import hosts

# Above this size the log gets no repeated attempts, and above twice this size nothing.
_FULL_BYTES = 8 * 2**20
_MOST_ADDRESSES = 1000
_MOST_HOST_LENGTH = 253

_logged: set[str] = set()


def log_pids() -> None:
    def log_pid() -> None:
        _append({"pid": getpid()}, 2 * _FULL_BYTES)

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
    line = {**address, "isNative": True} if is_native and run.pass_file and not is_refused else address
    if str(line) not in _logged and len(_logged) < _MOST_ADDRESSES:
        _logged.add(str(line))
        _append(line, 2 * _FULL_BYTES)
    elif is_refused:
        _append(line, _FULL_BYTES)


def _append(line: object, most_bytes: int) -> None:
    with suppress(OSError):
        logs.append(run.egress["logFile"], line, most_bytes=most_bytes)
