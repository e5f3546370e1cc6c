"""Revives the paused event loop in a fork. Pools, queues and background tasks belong to that very object."""

import asyncio
import socket
from collections.abc import Coroutine, Iterator
from contextlib import contextmanager, suppress
from typing import Any, TypeVar

from .. import hooks
from ..hooks.originals import allocate_lock, start_new_thread
from ..stores.socket import real_classes
from ..tool import timeouts

T = TypeVar("T")

_lock = allocate_lock()
_paused: tuple[Any, Any] | None = None
_revived: asyncio.AbstractEventLoop | None = None


def can_revive() -> bool:
    return isinstance(asyncio._get_running_loop(), asyncio.SelectorEventLoop)


@contextmanager
def paused() -> Iterator[None]:
    """Surrounds a pause inside the running loop, whose timers then go off that much later."""
    global _paused
    loop: Any = asyncio.get_running_loop()
    _paused = (loop, asyncio.current_task())
    real_start, start = timeouts.now_seconds(), loop.time()
    try:
        yield
    finally:
        _paused = None
        seconds = min(loop.time() - start, timeouts.now_seconds() - real_start)
        with hooks.fitting("asyncio"):
            for timer in loop._scheduled:
                timer._when += seconds


def complete(work: Coroutine[Any, Any, T]) -> T:
    """Runs in the loop of this fork, with the context of the calling thread."""
    global _revived
    with _lock, hooks.fitting("asyncio"):
        if _revived is None:
            with _real_sockets():
                _revived = _revive(*_paused) if _paused else asyncio.SelectorEventLoop()
            _revived.call_soon(hooks.in_revived_loop.fire)
            start_new_thread(_revived.run_forever, ())
    return asyncio.run_coroutine_threadsafe(work, _revived).result()


def is_revived() -> bool:
    return _revived is not None


def has_work() -> bool:
    """Whether the revived loop has a timer, or a task beside that of the paused test."""

    async def look() -> bool:
        loop: Any = asyncio.get_running_loop()
        others = asyncio.all_tasks() - {asyncio.current_task(), _paused and _paused[1]}
        return bool(others) or any(not timer.cancelled() for timer in (*loop._scheduled, *loop._ready))

    return complete(look())


def _revive(loop: Any, test: Any) -> Any:
    # Since Python 3.14 the current task belongs to a thread, and the new thread has none.
    with suppress(RuntimeError):
        asyncio._leave_task(loop, test)
    ready, factory = loop._ready, loop.get_task_factory()
    # The timers stay behind, since the test's own timeout is among them.
    hooks.replace(loop, _selector=None, _ssock=None, _csock=None, _scheduled=None)
    asyncio.SelectorEventLoop.__init__(loop)
    loop._ready.extend(ready)
    loop.set_task_factory(factory)
    return loop


@contextmanager
def _real_sockets() -> Iterator[None]:
    of_test = socket.socket
    hooks.replace(socket, socket=real_classes[0])
    try:
        yield
    finally:
        hooks.replace(socket, socket=of_test)
