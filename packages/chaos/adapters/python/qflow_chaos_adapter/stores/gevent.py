from typing import Any

from .. import hooks
from ..forks import descriptors
from . import socket

_READ_EVENT = 1


def install(module: Any) -> None:
    from gevent import _socket3, _socketcommon

    socket.hook_class(_socket3._wrefsocket)
    socket.hook_lookup(module)
    socket.hook_lookup(_socketcommon)

    # A pooled socket passes between the threads of a fork, and its hub works in one of them only.
    @hooks.wrap_in_forks(module.socket, "_wait")
    def wait_without_hub(_original: Any, link: Any, watcher: Any, timeout_exc: Any = None) -> None:
        if not descriptors.is_ready(link.fileno(), bool(watcher.events & _READ_EVENT), link.timeout):
            raise timeout_exc or TimeoutError("timed out")
