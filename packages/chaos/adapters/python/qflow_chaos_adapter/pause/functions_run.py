"""Notes which of the project's functions query inside a request or a task.

Elsewhere the tool tells that by their statements.
Those of Django are alike in any function that reads a row and saves it.
"""

import sys
from types import CodeType
from typing import Any

from .. import hooks
from ..tool import run
from ..tool.project_files import is_of_project

_seen: set[CodeType] = set()
_untold: list[str] = []
_is_following = False


def id_of(code: CodeType) -> str | None:
    return f"{code.co_filename}:{code.co_firstlineno}" if _is_following else None


def take() -> list[str] | None:
    taken = [_untold.pop() for _ in range(len(_untold))]
    return taken or None


def install(base: Any) -> None:
    global _is_following
    if not run.is_observing:
        return
    _is_following = True

    @hooks.wrap(base.BaseDatabaseWrapper, "_prepare_cursor")
    def note(original: Any, database: Any, cursor: Any) -> Any:
        frame: Any = sys._getframe() if run.requests_under_way or run.call_under_way not in (None, "function") else None
        while frame is not None:
            code = frame.f_code
            if code not in _seen and is_of_project(code.co_filename):
                _seen.add(code)
                _untold.append(str(id_of(code)))
            frame = frame.f_back
        return original(database, cursor)
