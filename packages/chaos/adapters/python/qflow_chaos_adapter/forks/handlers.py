"""Names the exception handlers around the calls that a fork is waiting for. Two statements with the same name would
pass an error to the same `except`, `finally` and `with` blocks.
"""

import dis
import sys
from _thread import get_ident
from collections.abc import Iterable, Iterator
from types import FrameType

from ..lines.frames import frames_awaiting, outwards
from . import idle

# These have other blocks for each kind of statement, and pass every error of a database on.
_DATABASE_LAYERS = ("django.db.", "sqlalchemy.", "psycopg", "asyncpg.", "pymysql.", "MySQLdb.", "contextlib")


def describe() -> str | None:
    """None where the frames of a request are out of sight. Python 3.10 has no table of handlers."""
    if sys.version_info < (3, 11) or idle.has_greenlets():
        return None
    stacks = [outwards(frame) for thread, frame in sys._current_frames().items() if thread != get_ident()]
    if loop := sys.modules.get(f"{__package__}.asyncio"):
        stacks += map(frames_awaiting, loop.tasks())
    return repr(sorted(list(_handlers_in(frames)) for frames in stacks))


def _handlers_in(frames: Iterable[FrameType]) -> Iterator[tuple[str, int, int]]:
    for frame in frames:
        if str(frame.f_globals.get("__name__")).startswith(_DATABASE_LAYERS):
            continue
        code = frame.f_code
        for entry in dis.Bytecode(code).exception_entries:  # type: ignore[attr-defined]
            if entry.start <= frame.f_lasti < entry.end:
                yield code.co_filename, code.co_firstlineno, entry.target
