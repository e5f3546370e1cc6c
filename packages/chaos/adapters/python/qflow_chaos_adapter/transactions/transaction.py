"""One open transaction, as its ORM believes it to be."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import Any

from .. import hooks, stores, tool
from ..tool import timeouts

# The tool could neither read such a table nor undo its change. A table that the transaction has created is no obstacle.
_LOCKED_TABLES = """
    SELECT count(*) FROM pg_locks JOIN pg_type ON typrelid = relation
    WHERE pid = pg_backend_pid() AND mode = 'AccessExclusiveLock' AND age(pg_type.xmin) > 0
"""

_postponed: list[list[int]] = []


class _Level:
    """The transaction, or a savepoint. Only a boundary can get marks, since all rows before it are committed."""

    def __init__(self, savepoint: str, is_boundary: bool, is_blocked: bool = False) -> None:
        self.savepoint = savepoint
        self.is_boundary = is_boundary
        self.is_blocked = is_blocked
        self.marks: list[int] = []


class Transaction:
    def __init__(self, connection: Any, of_driver: object, is_async: bool) -> None:
        self.may_have_written = False
        self._connection = connection
        self._store = stores.of_connection(of_driver)
        self._loop = hooks.running_loop() if is_async else None
        self._levels = [_Level("", is_boundary=True)]

    @property
    def has_savepoints(self) -> bool:
        return len(self._levels) > 1

    @property
    def is_abandoned(self) -> bool:
        """A background task was cancelled in its middle, with the event loop of an earlier test."""
        return self._loop is not None and bool(self._loop.is_closed())

    @contextmanager
    def saving(self, savepoint: str, is_boundary: bool) -> Iterator[None]:
        """Surrounds a SAVEPOINT. A test may end with a rollback to a boundary, and the earlier rows then stay."""
        is_blocked = is_boundary and not commit([self])
        yield
        self._levels.append(_Level(savepoint, is_boundary and not is_blocked, is_blocked))

    def released(self, savepoint: str) -> None:
        marks = _marks_of(self._pop_from(savepoint))
        self._boundary().marks.extend(marks)

    def rolled_back_to(self, savepoint: str) -> None:
        levels = self._pop_from(savepoint)
        if not levels:
            return
        marks = _marks_of(levels)
        levels[0].marks = []
        self._levels.append(levels[0])
        if levels[0].is_boundary:
            self.may_have_written = False
        if marks:
            # MySQL would keep its locks and its view of the old rows.
            self.commit()
            _restore(marks)

    def rolled_back(self) -> None:
        _restore(_marks_of(self._levels))

    def needs_commit(self) -> bool:
        """Raises an error, and leaves the transaction as it is, if the commit would fail or is not allowed."""
        if not self.may_have_written:
            return False
        if self._store is None or any(level.is_blocked for level in self._levels):
            raise PermissionError
        if self._loop not in (None, hooks.running_loop()):
            raise PermissionError
        if self._store.protocol == "mysql":
            return not self._execute("SELECT @@autocommit")
        if self._execute("SELECT txid_current_if_assigned()") is None:
            return False
        self._execute("SAVEPOINT qflow_chaos")
        try:
            self._execute("SET CONSTRAINTS ALL IMMEDIATE")
            if self._execute(_LOCKED_TABLES):
                raise PermissionError
        finally:
            self._execute("ROLLBACK TO SAVEPOINT qflow_chaos")
            self._execute("RELEASE SAVEPOINT qflow_chaos")
        return True

    def mark(self) -> None:
        if self._store is not None and not self._boundary().marks:
            with timeouts.suspended():
                self._boundary().marks.append(tool.tell("mark", store=self._store.name)["mark"])

    def commit(self) -> None:
        # With the chain, the driver too stays in its transaction.
        self._execute("COMMIT AND CHAIN")
        for level in self._levels[1:]:
            self._execute(f"SAVEPOINT {level.savepoint}")
        self.may_have_written = False

    def _boundary(self) -> _Level:
        return next(level for level in reversed(self._levels) if level.is_boundary)

    def _pop_from(self, savepoint: str) -> list[_Level]:
        names = [level.savepoint for level in self._levels]
        position = names.index(savepoint) if savepoint in names else len(names)
        self._levels, popped = self._levels[:position], self._levels[position:]
        return popped

    def _execute(self, statement: str) -> object:
        with closing(self._connection.cursor()) as cursor:
            cursor.execute(statement)
            row = cursor.fetchall()[0] if cursor.description else [None]
        return next(iter(row.values() if isinstance(row, dict) else row))


def commit(transactions: list[Transaction]) -> bool:
    """Commits all of them, or none."""
    try:
        written = [transaction for transaction in transactions if transaction.needs_commit()]
    # The drivers have no common class of errors.
    except Exception:
        return False
    for transaction in written:
        transaction.mark()
    for transaction in written:
        transaction.commit()
    return True


@contextmanager
def rolling_back_together() -> Iterator[None]:
    """A restore would wait for the locks of the transactions that roll back next."""
    _postponed.append([])
    try:
        yield
    finally:
        _restore(_postponed.pop())


def _restore(marks: list[int]) -> None:
    if _postponed:
        _postponed[-1].extend(marks)
        return
    for mark in sorted(marks, reverse=True):
        with timeouts.suspended():
            tool.tell("restore", mark=mark)


def _marks_of(levels: list[_Level]) -> list[int]:
    return [mark for level in levels for mark in level.marks]
