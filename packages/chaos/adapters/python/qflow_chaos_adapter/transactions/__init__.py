"""Commits the transactions of a test underneath its ORM, so that forks see its rows. Django's TestCase creates a card
in a transaction that it never commits. Before a pause, the tool marks the stored rows and the adapter commits. When
the test rolls back, the tool restores the mark.
"""

import sys
from collections.abc import Callable
from contextvars import ContextVar
from typing import Any, TypeVar

from ..tool import run
from .transaction import Transaction, commit

T = TypeVar("T")

_open: dict[int, Transaction] = {}
# The task of asyncio that has begun each open transaction.
_tasks: dict[int, Any] = {}
# The transactions that the present task has begun, or the task that has created it.
_own: ContextVar[frozenset[Transaction]] = ContextVar("own_transactions", default=frozenset())


def begin(connection: Any, of_driver: object, is_async: bool = False) -> None:
    """`connection` follows the DB-API. It differs from the driver's own where an ORM adapts an async driver."""
    # Only a pause needs the rows of a test committed.
    if id(connection) not in _open and run.is_worker:
        _open[id(connection)] = Transaction(connection, of_driver, is_async)
        if is_async:
            _tasks[id(connection)] = sys.modules["asyncio"].current_task()
            _own.set(frozenset(one for one in _open.values() if one in _own.get() or one is of(connection)))


def of(connection: object) -> Transaction | None:
    return _open.get(id(connection))


def end(connection: object, is_committed: bool) -> None:
    _tasks.pop(id(connection), None)
    transaction = _open.pop(id(connection), None)
    if transaction is not None and not is_committed and not run.is_fork:
        transaction.rolled_back()


def is_any_of_other_task() -> bool:
    """Whether a task that runs beside the present one has an open transaction."""
    return any(task and not task.done() and _open[key] not in _own.get() for key, task in _tasks.items())


def commit_all() -> bool:
    return commit([one for one in _open.values() if not one.is_abandoned])


async def in_greenlet(work: Callable[[], T]) -> T:
    """Runs the work in a greenlet, where the async connections of SQLAlchemy take synchronous calls."""
    if "sqlalchemy.ext.asyncio" not in sys.modules or "greenlet" not in sys.modules:
        return work()
    result: T = await sys.modules["sqlalchemy.util"].greenlet_spawn(work)
    return result
