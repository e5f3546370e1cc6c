"""Appends to the file that the tool reads. `failed-call.ts` has the format."""

import os
from collections.abc import Iterable
from contextlib import suppress
from itertools import islice
from json import dumps
from types import FrameType

_MOST_FRAMES = 300
_ADAPTER = os.path.dirname(os.path.dirname(__file__)) + os.sep


class StacksFile:
    def __init__(self, path: str, is_in_tests: bool) -> None:
        self._path = path
        self._is_in_tests = is_in_tests
        # Mocks, pyfakefs and gevent replace these functions later.
        self._access, self._open, self._write, self._close = os.access, os.open, os.write, os.close

    def exists(self) -> bool:
        return self._access(self._path, os.F_OK)

    def append(self, protocol: str, code: str, frames: Iterable[FrameType]) -> None:
        places = [
            _place_of(frame)
            for frame in islice(frames, _MOST_FRAMES)
            if frame.f_lineno and not frame.f_code.co_filename.startswith((_ADAPTER, "<"))
        ]
        line = dumps({"protocol": protocol, "code": code, "isInTests": self._is_in_tests, "frames": places})
        # Only the tool creates the file. A single write keeps the lines of several processes apart.
        descriptor = self._open(self._path, os.O_WRONLY | os.O_APPEND)
        try:
            self._write(descriptor, f"{line}\n".encode())
        finally:
            self._close(descriptor)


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
