from select import POLLIN, POLLOUT
from typing import Any

from .. import hooks
from ..hooks.originals import poll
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
        poller = poll()
        poller.register(link.fileno(), POLLIN if watcher.events & _READ_EVENT else POLLOUT)
        if not poller.poll(None if link.timeout is None else link.timeout * 1000):
            raise timeout_exc or TimeoutError("timed out")
