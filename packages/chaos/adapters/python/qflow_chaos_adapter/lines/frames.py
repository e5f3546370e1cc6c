"""The callers of a call, the innermost first, also across greenlets, tasks and the threads of executors.

It imports neither asyncio nor threading, since gevent and eventlet have to patch those first.
"""

import gc
import sys
from collections.abc import Iterator
from contextlib import suppress
from types import FrameType
from typing import Any

_EXECUTORS = ("concurrent.futures.thread", "asgiref.current_thread_executor")
_HUBS = ("gevent", "eventlet")
_WRAPPERS = ("coroutine_wrapper", "async_generator_asend", "async_generator_athrow")


def running_frames() -> Iterator[FrameType]:
    for frame in _across_greenlets():
        yield frame
        with suppress(Exception):
            if (future := _future_run_by(frame)) is not None:
                yield from _waiters_of(future, {future})


def frames_awaiting(task: Any) -> Iterator[FrameType]:
    """The callers of a suspended task."""
    yield from _suspended(task.get_coro())
    with suppress(Exception):
        yield from _waiters_of(task, {task})


def _outwards(frame: FrameType | None) -> Iterator[FrameType]:
    while frame is not None:
        yield frame
        frame = frame.f_back


def _across_greenlets() -> Iterator[FrameType]:
    """Async SQLAlchemy sends from a greenlet, whose parent has the application's frames. A hub is no caller."""
    yield from _outwards(sys._getframe())
    parent = sys.modules["greenlet"].getcurrent().parent if sys.modules.get("greenlet") else None
    while parent is not None:
        frames = list(_outwards(parent.gr_frame))
        if frames and frames[-1].f_globals.get("__name__", "").startswith(_HUBS):
            return
        yield from frames
        parent = parent.parent


def _future_run_by(frame: FrameType) -> Any:
    if frame.f_code.co_name == "run" and frame.f_globals["__name__"] in _EXECUTORS:
        return frame.f_locals["self"].future
    task = sys.modules["asyncio"].current_task()
    return task if task.get_coro().cr_frame is frame else None


def _waiters_of(future: Any, seen: set[Any]) -> Iterator[FrameType]:
    for waiter in _futures_woken_by(future):
        if waiter not in seen:
            seen.add(waiter)
            own = _suspended(waiter.get_coro()) if hasattr(waiter, "get_coro") else []
            if frames := [*own, *_waiters_of(waiter, seen)]:
                yield from frames
                return


def _futures_woken_by(future: Any) -> Iterator[Any]:
    """A task waits through a bound method. `gather`, `shield` and `wait_for` use closures or partial functions."""
    is_future = sys.modules["asyncio"].isfuture
    callbacks = [callback for callback, _ in future._callbacks or ()] if is_future(future) else future._done_callbacks
    for callback in callbacks:
        owner = getattr(callback, "__self__", None)
        enclosed = gc.get_referents(*(getattr(callback, "__closure__", None) or ()))
        held = [owner, getattr(owner, "_parent_task", None), *getattr(callback, "args", ()), *enclosed]
        yield from filter(is_future, held)


def _suspended(awaitable: Any) -> list[FrameType]:
    if type(awaitable).__name__ in _WRAPPERS:
        return _suspended(gc.get_referents(awaitable)[0])
    for own, inner in (("cr_frame", "cr_await"), ("ag_frame", "ag_await"), ("gi_frame", "gi_yieldfrom")):
        if (frame := getattr(awaitable, own, None)) is not None:
            # The function of SQLAlchemy's `run_sync` waits in a child greenlet.
            child = frame.f_locals.get("context") if frame.f_code.co_name == "greenlet_spawn" else None
            return [*_suspended(getattr(awaitable, inner)), *_outwards(getattr(child, "gr_frame", None)), frame]
    return []
