"""Pauses a test inside its event loop, and serves the cases in that loop."""

import asyncio
from collections.abc import Awaitable, Callable

from .. import pause, tool, transactions
from ..forks import asyncio as loop
from ..forks import exceptions
from ..tool import run, serving
from ..tool.serving import Response, Sender
from . import background


async def hold(send: Sender) -> None:
    if not loop.can_revive():
        tool.tell("decline", cause="event-loop")
        return
    await background.settle()
    # Another request may have begun during the commit, on the same transaction.
    if not await transactions.in_greenlet(transactions.commit_all) or run.requests_under_way > 1:
        tool.tell("decline", cause="other-task" if transactions.is_any_of_other_task() else "transaction")
    else:
        with loop.paused():
            pause.hold(send)


def serve(respond: Callable[[], Awaitable[Response]]) -> Response:
    """Called in the thread of a request of a case."""

    async def work() -> Response:
        has_succeeded = False
        exceptions.follow_thread()
        try:
            response = await respond()
            has_succeeded = response.status < 400
            return response
        finally:
            if served := serving.current.get():
                await transactions.in_greenlet(lambda: served.finish_in_loop(has_succeeded))

    return loop.complete(work())


async def stop_tasks_of_the_test() -> None:
    """A test may have gathered several requests, whose tasks wake up in each fork."""
    await background.wait_while_settling()
    if run.is_fork and serving.current.get() is None:
        await asyncio.Event().wait()
