"""Finds the exception behind a broken replay, also where the application catches it."""

import sys
import threading
from types import FrameType
from typing import Any

from ..tool import run, serving

# These end a loop or a generator, and tell of no failure.
_OF_CONTROL_FLOW = (StopIteration, StopAsyncIteration, GeneratorExit)

_is_following = False
_last: list[BaseException] = []


def follow() -> None:
    """Lasts until the end of this fork."""
    global _is_following
    _is_following = True
    threading.settrace(_on_call)
    follow_thread()


def follow_thread() -> None:
    if _is_following:
        sys.settrace(_on_call)


def report_last() -> None:
    if _last:
        serving.report_error(_last.pop())


def _on_call(frame: FrameType, _event: str, _argument: Any) -> Any:
    file = frame.f_code.co_filename
    if not file.startswith(run.directory) or "-packages/" in file:
        return None
    frame.f_trace_lines = False
    return _on_event


def _on_event(_frame: FrameType, event: str, argument: Any) -> Any:
    if event == "exception" and not isinstance(argument[1], _OF_CONTROL_FLOW):
        _last[:] = [argument[1]]
    return _on_event
