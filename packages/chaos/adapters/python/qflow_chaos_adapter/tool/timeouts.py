"""Keeps the time that the tool takes out of the timeouts of a test."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from os import times
from signal import ITIMER_REAL, setitimer

_SHORTEST_SECONDS = 0.01


def now_seconds() -> float:
    """No library for frozen clocks replaces this one."""
    return times().elapsed


class Timer:
    def __init__(self, seconds: float, cancel: Callable[[], object], start: Callable[[float], object]) -> None:
        self.due_seconds = now_seconds() + seconds
        self.cancel = cancel
        self.start = start


running: dict[str, Timer] = {}


@contextmanager
def suspended() -> Iterator[None]:
    alarm = setitimer(ITIMER_REAL, 0)
    left = {timer: timer.due_seconds - now_seconds() for timer in running.values()}
    for timer in left:
        timer.cancel()
    try:
        yield
    finally:
        for timer, seconds in left.items():
            timer.due_seconds = now_seconds() + seconds
            timer.start(max(seconds, _SHORTEST_SECONDS))
        setitimer(ITIMER_REAL, *alarm)
