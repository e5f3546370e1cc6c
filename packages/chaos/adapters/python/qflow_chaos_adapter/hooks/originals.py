"""The threads and the poll of the system, taken before gevent can replace them."""

import os
import sys
from _thread import RLock, allocate_lock  # type: ignore[attr-defined,unused-ignore]
from _thread import start_new_thread as _start
from collections.abc import Callable
from select import poll

__all__ = ["RLock", "allocate_lock", "at_start", "count_threads", "poll", "start_new_thread"]

# Each new thread calls these functions first, since the hooks of `threading` do not reach it.
at_start: list[Callable[[bool], None]] = []


def start_new_thread(main: Callable[..., object], args: tuple[object, ...], is_for_one_request: bool = False) -> int:
    def run(*args: object) -> None:
        for hook in at_start:
            hook(is_for_one_request)
        main(*args)

    return _start(run if at_start else main, args)


def count_threads() -> int:
    """Where the system lists them, the threads of native libraries count too."""
    try:
        return len(os.listdir("/proc/self/task"))
    except OSError:
        return len(sys._current_frames())
