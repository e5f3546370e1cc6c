"""The ports that the command's processes have bound. They share them as tool/claims.ts of the Node.js adapter does."""

from contextlib import suppress
from os import getpid, kill, mkdir, readlink, symlink, unlink

from ..tool import run
from .child_ports import is_port_of_child

_FOLDER = f"{run.egress.get('logFile') or run.stacks_file}.claims"

_claimed: set[str] = set()


def _name_of(port: object, is_datagram: bool) -> str:
    return f"{'udp' if is_datagram else 'server'}-{port}"


def claim(port: int, is_datagram: bool) -> None:
    name = _name_of(port, is_datagram)
    _claimed.add(name)
    # In a case, the guard of files would take the link for a change of the application.
    if run.is_fork:
        return
    with suppress(OSError):
        mkdir(_FOLDER)
    with suppress(OSError):
        unlink(f"{_FOLDER}/{name}")
    with suppress(OSError):
        symlink(str(getpid()), f"{_FOLDER}/{name}")


def is_own(port: object, is_datagram: bool) -> bool:
    name = _name_of(port, is_datagram)
    if name in _claimed:
        return True
    with suppress(OSError, ValueError):
        kill(int(readlink(f"{_FOLDER}/{name}")), 0)
        return True
    return not is_datagram and is_port_of_child(port)
