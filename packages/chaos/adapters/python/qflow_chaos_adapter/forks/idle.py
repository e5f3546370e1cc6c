"""Tells whether a fork has any work left. The tool then need not wait for calls that cannot come."""

import os
import sys
import threading
from contextlib import suppress

from ..hooks import originals

# The threads of these libraries are no threads of the system.
_WITH_GREENLETS = ("gevent", "eventlet")


def has_other_threads() -> bool:
    """Called in the test's process, whose threads go on during the pause. One of them may be a worker for jobs."""
    known = (threading.current_thread(), threading.main_thread())
    return any(thread not in known and not _works_for_a_task(thread) for thread in threading.enumerate())


def is_idle() -> bool:
    """Called in the thread of a request, beside the one that accepts requests."""
    if any(name in sys.modules for name in _WITH_GREENLETS) or _has_children():
        return False
    loop = sys.modules.get(f"{__package__}.asyncio")
    has_loop = loop is not None and loop.is_revived()
    helpers = sum(map(_works_for_a_task, threading.enumerate()))
    if originals.count_threads() > 2 + has_loop + helpers:
        return False
    if loop is None or not has_loop:
        return True
    # A task may start a thread just before it ends.
    return not loop.has_work() and originals.count_threads() <= 3 + helpers


def _works_for_a_task(thread: threading.Thread) -> bool:
    """A task of the event loop awaits all that such a thread does."""
    return type(thread).__module__.startswith("anyio.")


def _has_children() -> bool:
    with suppress(ChildProcessError, AttributeError):
        os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
        return True
    return False
