"""Lets the background tasks of an application finish their present work, before a pause in their event loop.

A fork would otherwise inherit that work: a transaction in the middle of a statement, or a queued audit entry of an
earlier request, which each replay would then seem to write.
"""

import asyncio
from collections.abc import Generator
from select import select
from types import coroutine

from .. import transactions
from ..tool import timeouts

_QUIET_SECONDS = 0.05
_MOST_SECONDS = 2.0

_waits: list[asyncio.Event] = []


@coroutine
def _next_turn() -> Generator[None, None, None]:
    """Uses no timer of the loop, since a test may have frozen its clock."""
    select([], [], [], 0.001)
    yield


async def settle() -> None:
    if len(asyncio.all_tasks()) == 1:
        return
    _waits.append(is_over := asyncio.Event())
    start = active = timeouts.now_seconds()
    try:
        with timeouts.suspended():
            while (now := timeouts.now_seconds()) < min(active + _QUIET_SECONDS, start + _MOST_SECONDS):
                await _next_turn()
                if transactions.is_any_of_other_task():
                    active = now
    finally:
        _waits.remove(is_over)
        is_over.set()


async def wait_while_settling() -> None:
    """The further requests that a test has gathered must not begin before the pause of the first."""
    if _waits:
        await _waits[0].wait()
