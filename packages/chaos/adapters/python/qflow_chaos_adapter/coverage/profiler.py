"""Sees the calls in the changed files that have no probes."""

import sys
from types import CodeType, FrameType

from ..hooks import originals
from .log import Log, is_function


class Profiler:
    def __init__(self, log: Log) -> None:
        self._log = log
        self._files: dict[str, str] = {}

    def watch(self, module: CodeType, file: str) -> None:
        if not self._files:
            import threading

            # Running threads are out of reach. A thread that is older than pytest's collection serves no test.
            misses_threads = len(sys._current_frames()) > 1 and "@pytest_ar" not in module.co_names
            if misses_threads or sys.getprofile() is not None:
                self._log.go_blind()
                return
            threading.setprofile(self._on_event)
            originals.at_start.append(self._follow_thread)
            sys.setprofile(self._on_event)
        self._files[module.co_filename] = file

    def note_replacement(self, caller: FrameType | None) -> None:
        names = caller.f_globals if caller else {}
        if self._files and names is not globals() and names.get("_profile_hook") != self._on_event:
            self._log.go_blind()

    def _follow_thread(self, is_for_one_request: bool) -> None:
        if not (is_for_one_request and self._log.is_paused()):
            sys.setprofile(self._on_event)

    def _on_event(self, frame: FrameType, event: str, _argument: object) -> None:
        if event == "call" and (code := frame.f_code).co_filename in self._files and is_function(code):
            self._log.begin(self._files[code.co_filename], code.co_firstlineno)
