"""Appends to the file that the tool reads. `failed-call.ts` has the format."""

import os
from collections.abc import Iterable
from contextlib import suppress
from itertools import islice
from types import FrameType

from ..tool import logs, run

_MOST_FRAMES = 300


def exists() -> bool:
    return bool(logs.real.access(run.stacks_file, os.F_OK))


def append(protocol: str, code: str, frames: Iterable[FrameType]) -> None:
    places = [
        _place_of(frame)
        for frame in islice(frames, _MOST_FRAMES)
        if frame.f_lineno and not frame.f_code.co_filename.startswith((run.ADAPTER_FOLDER + os.sep, "<"))
    ]
    line = {"protocol": protocol, "code": code, "isInTests": bool(run.settings), "frames": places}
    logs.append(run.stacks_file, line, creates=False)


def _place_of(frame: FrameType) -> dict[str, object]:
    """A generic view sends its calls without any line of the project, so its class stands for its dispatch."""
    code = frame.f_code
    if code.co_name in ("dispatch", "dispatch_request") and "-packages" in code.co_filename:
        with suppress(Exception):
            import inspect

            view = type(frame.f_locals["self"])
            # `getsourcelines` would also look for the end of the class, which takes as long as a request.
            return {"function": view.__name__, "file": inspect.getfile(view), "line": inspect.findsource(view)[1] + 1}
    return {"function": code.co_name, "file": code.co_filename, "line": frame.f_lineno}
