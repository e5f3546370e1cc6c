"""Keeps forks away from the connections, the output and the open files of the test."""

import os
import sys
from _socket import socket, socketpair
from contextlib import suppress
from fcntl import F_GETFL, F_SETFL, F_SETOWN, fcntl
from os import close, dup2, fstat, listdir, lseek, pread, write
from os import open as open_descriptor
from select import POLLIN, poll
from signal import SIGKILL
from stat import S_ISDIR, S_ISREG, S_ISSOCK
from typing import NamedTuple

from ..guard.journal import nameless_file

_MOST_COPIED_BYTES = 16 * 1024 * 1024
_RANDOM_DEVICE = os.stat("/dev/urandom").st_rdev


class Inherited(NamedTuple):
    # The status of each file tells it from a later one under the same number.
    files: dict[int, os.stat_result]
    listening: set[object]


def detach(own: set[int]) -> Inherited:
    """Each number stays taken, since objects of the test still refer to it."""
    inherited = Inherited({}, set())
    statuses = {}
    for descriptor in set(map(int, listdir("/dev/fd"))) - own:
        with suppress(OSError):
            statuses[descriptor] = fstat(descriptor)
    nothing = open_descriptor(os.devnull, os.O_RDWR)
    # Pools take this socket for one that the server has closed.
    ended, peer = socketpair()
    peer.close()
    for descriptor, status in statuses.items():
        if not _is_still(descriptor, status):
            continue
        mode, access = status.st_mode, fcntl(descriptor, F_GETFL) & os.O_ACCMODE
        if descriptor <= 2 or access == os.O_WRONLY:
            dup2(nothing, descriptor)
        elif S_ISSOCK(mode):
            if address := _listening_at(descriptor):
                inherited.listening.add(address)
            else:
                dup2(ended.fileno(), descriptor)
        elif S_ISREG(mode):
            inherited.files[descriptor] = status
        elif not S_ISDIR(mode) and status.st_rdev != _RANDOM_DEVICE:
            dup2(nothing, descriptor)
    ended.close()
    close(nothing)
    return inherited


def _is_still(descriptor: int, status: os.stat_result) -> bool:
    """A library may close its descriptors after each fork, as ddtrace does."""
    try:
        return os.path.samestat(fstat(descriptor), status)
    except OSError:
        return False


def _listening_at(descriptor: int) -> object:
    """The port or path of a socket that has an address and no peer."""
    link = socket(fileno=descriptor)
    try:
        link.getpeername()
    except OSError:
        address = link.getsockname()
        return address[1] if isinstance(address, tuple) else address
    finally:
        link.detach()
    return None


def unshare(files: dict[int, os.stat_result]) -> None:
    """Even a read would move the position that the test sees."""
    for descriptor, status in files.items():
        if not _is_still(descriptor, status):
            continue
        size = fstat(descriptor).st_size
        if size > _MOST_COPIED_BYTES and sys.platform == "linux":
            copy = open_descriptor(f"/proc/self/fd/{descriptor}", os.O_RDONLY)
        else:
            copy = nameless_file()
            write(copy, pread(descriptor, size, 0))
        lseek(copy, lseek(descriptor, 0, os.SEEK_CUR), os.SEEK_SET)
        dup2(copy, descriptor)
        close(copy)


def readable(*watched: int, waits: bool) -> list[int]:
    poller = poll()
    for descriptor in watched:
        poller.register(descriptor, POLLIN)
    return [descriptor for descriptor, _ in poller.poll(None if waits else 0)]


def kill_group_at_close(pipe: int, group: int) -> None:
    """The kernel sends the signal, so it also ends a fork that is stuck in native code."""
    if sys.platform == "linux":
        from fcntl import F_SETSIG

        fcntl(pipe, F_SETOWN, -group)
        fcntl(pipe, F_SETSIG, SIGKILL)
        fcntl(pipe, F_SETFL, os.O_ASYNC)
