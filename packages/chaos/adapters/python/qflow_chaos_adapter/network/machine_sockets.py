"""Tells the Unix sockets of the machine from those of the run, as `MachineSockets` of the core describes."""

from os import fsdecode, stat
from os.path import realpath
from typing import Any

from ..tool import run

_sockets = run.egress.get("sockets")


def machine_socket_at(address: Any) -> str | None:
    """Returns the real path of such a socket."""
    if _sockets is None:
        return None
    try:
        path = realpath(fsdecode(address))
        status = stat(path)
    # An address of another family, an abstract name, or a path without a socket.
    except (OSError, TypeError, ValueError):
        return None
    is_older = getattr(status, "st_birthtime", status.st_mtime) * 1000 < _sockets["beforeMs"]
    return path if is_older or path in _sockets["listening"] else None
