"""Commits the transactions of a test underneath its ORM, so that forks see its rows. The tool does the rollback."""

import sys
from collections.abc import Callable
from typing import Any, TypeVar

from .. import run
from .transaction import Transaction, commit

T = TypeVar("T")

_open: dict[int, Transaction] = {}


def begin(connection: Any, of_driver: object, is_async: bool = False) -> None:
    """`connection` follows the DB-API. It differs from the driver's own where an ORM adapts an async driver."""
    # Only a pause needs the rows of a test committed.
    if id(connection) not in _open and not run.is_observing:
        _open[id(connection)] = Transaction(connection, of_driver, is_async)


def of(connection: object) -> Transaction | None:
    return _open.get(id(connection))


def end(connection: object, is_committed: bool) -> None:
    transaction = _open.pop(id(connection), None)
    if transaction is not None and not is_committed and not run.is_fork:
        transaction.rolled_back()


def commit_all() -> bool:
    return commit(list(_open.values()))


async def in_greenlet(work: Callable[[], T]) -> T:
    """There the async connections of SQLAlchemy take synchronous calls."""
    if "sqlalchemy.ext.asyncio" not in sys.modules or "greenlet" not in sys.modules:
        return work()
    result: T = await sys.modules["sqlalchemy.util"].greenlet_spawn(work)
    return result
