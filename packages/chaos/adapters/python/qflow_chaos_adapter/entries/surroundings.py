"""Gives each call of a case the surroundings that a worker would give it."""

import sys
from collections.abc import AsyncIterator, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager
from typing import Any

from ..transactions import sqlalchemy_scopes


def of_test() -> Any:
    """Returns the application of Flask whose context the test has entered, or None."""
    flask = sys.modules.get("flask")
    return flask.current_app._get_current_object() if flask and flask.has_app_context() else None


@contextmanager
def entered(application: Any, commits: bool) -> Iterator[None]:
    with ExitStack() as stack:
        if application is not None:
            stack.enter_context(application.app_context())
        if "django.db" in sys.modules:
            stack.callback(sys.modules["django.db"].connections.close_all)
        stack.enter_context(sqlalchemy_scopes.ending(commits))
        yield


@asynccontextmanager
async def entered_async() -> AsyncIterator[None]:
    if "django.db" not in sys.modules:
        yield
        return
    from asgiref.sync import ThreadSensitiveContext, sync_to_async

    # Each call gets its own thread for synchronous code, and so its own connection.
    async with ThreadSensitiveContext():
        try:
            yield
        finally:
            await sync_to_async(sys.modules["django.db"].connections.close_all)()
