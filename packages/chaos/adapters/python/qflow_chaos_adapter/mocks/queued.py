"""Keeps the jobs that a request queues in a fork, so that a case can run one before that request has committed."""

import re
import sys
from traceback import walk_stack
from types import FrameType
from typing import Any, NamedTuple

from .. import tool
from ..tool import run, serving
from ..tool.project_files import is_of_project, is_test_code

_SWITCH_FOR_TESTS = re.compile(r"always_eager|^testing$|^is_test$", re.IGNORECASE)


class Job(NamedTuple):
    queue: str
    # The objects of that queue from which `entries` makes a message.
    parts: tuple[Any, ...]
    args: tuple[Any, ...]
    kwargs: dict[str, Any]


# Of each name, the first job of the latest request that has queued one.
jobs: dict[str, Job] = {}


def keep(name: str, job: Job) -> None:
    """For a job that a worker may take at once, so not for one with a delay."""
    served = serving.current.get()
    if served is None:
        return
    names: set[str] = served.own(jobs, set)
    if name in names:
        return
    names.add(name)
    frames = [frame for frame, _ in walk_stack(sys._getframe())]
    if _is_timed_by_tests(frames):
        return
    jobs[name] = job
    places = [
        {"function": frame.f_code.co_name, "file": frame.f_code.co_filename, "line": frame.f_lineno}
        for frame in frames
        if frame.f_lineno and not frame.f_code.co_filename.startswith((run.ADAPTER_FOLDER, "<"))
    ]
    tool.tell("traced", kind="job", name=name, frames=places)


def _is_timed_by_tests(frames: list[FrameType]) -> bool:
    """Tests often replace `on_commit` by a call at once, and some applications do that themselves under tests."""
    is_past_tests = False
    for frame in frames:
        code = frame.f_code
        is_past_tests = is_past_tests or is_test_code(code.co_filename)
        if is_of_project(code.co_filename):
            words = [word for word in (*code.co_names, *code.co_consts) if isinstance(word, str)]
            if is_past_tests or any(map(_SWITCH_FOR_TESTS.search, words)):
                return True
    return False
