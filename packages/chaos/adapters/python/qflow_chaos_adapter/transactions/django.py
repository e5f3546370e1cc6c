"""Django keeps believing in its transaction, so on_commit and query counts stay as the test expects."""

from typing import Any

from .. import hooks, transactions
from .transaction import rolling_back_together

_is_test_starting = False


def install(base: Any) -> None:
    wrapper = base.BaseDatabaseWrapper

    @hooks.wrap(wrapper, "_prepare_cursor")
    def note_use(original: Any, database: Any, cursor: Any) -> Any:
        if transaction := _transaction_of(database):
            transaction.may_have_written = True
        return original(database, cursor)

    @hooks.wrap(wrapper, "commit")
    def commit(original: Any, database: Any) -> None:
        original(database)
        transactions.end(database.connection, is_committed=True)

    @hooks.wrap(wrapper, "rollback", "close")
    def roll_back(original: Any, database: Any) -> None:
        connection = database.connection
        original(database)
        transactions.end(connection, is_committed=False)

    @hooks.wrap(wrapper, "_savepoint")
    def save(original: Any, database: Any, name: str) -> Any:
        transaction = _transaction_of(database)
        if transaction is None:
            return original(database, name)
        with transaction.saving(name, is_boundary=_is_test_starting):
            return original(database, name)

    @hooks.wrap(wrapper, "_savepoint_rollback")
    def roll_back_to(original: Any, database: Any, name: str) -> None:
        original(database, name)
        if transaction := _transaction_of(database):
            transaction.rolled_back_to(name)

    @hooks.wrap(wrapper, "_savepoint_commit")
    def release(original: Any, database: Any, name: str) -> None:
        transaction = _transaction_of(database)
        had_written = transaction is not None and transaction.may_have_written
        original(database, name)
        if transaction is not None:
            transaction.may_have_written = had_written
            transaction.released(name)


def _transaction_of(database: Any) -> Any:
    if database.vendor != "sqlite" and database.connection is not None and not database.autocommit:
        transactions.begin(database.connection, database.connection)
    return transactions.of(database.connection)


def follow_test_cases(module: Any) -> None:
    """The fixtures of pytest-django call these methods too."""

    @hooks.wrap(module.TestCase, "_enter_atomics")
    def enter(original: Any, case: Any) -> Any:
        global _is_test_starting
        _is_test_starting = True
        try:
            return original(case)
        finally:
            _is_test_starting = False

    @hooks.wrap(module.TestCase, "_rollback_atomics")
    def leave(original: Any, case: Any, atomics: Any) -> None:
        with rolling_back_together():
            original(case, atomics)
