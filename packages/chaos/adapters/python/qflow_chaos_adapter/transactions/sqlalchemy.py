"""Follows transactions in the dialect, which every recipe for tests and the pool's own rollback pass through."""

import re
from typing import Any
from weakref import WeakSet

from .. import hooks, transactions
from ..tool import run

_READ = re.compile(
    r"\s*(SELECT(?!.*\bFOR (NO KEY )?(UPDATE|SHARE))|SHOW|DESCRIBE|SAVEPOINT|RELEASE|ROLLBACK)", re.I | re.S
)


def install(sqlalchemy: Any) -> None:
    from sqlalchemy.engine.default import DefaultDialect

    _follow_transactions(sqlalchemy, DefaultDialect)
    _follow_savepoints(DefaultDialect)
    _renew_pools(sqlalchemy)


def transaction_of(connection: Any) -> Any:
    return transactions.of(_unpooled(connection.connection))


def _unpooled(connection: Any) -> Any:
    # Before 1.4.24 the pool's proxy has only the older name.
    if not hasattr(connection, "dbapi_connection") and hasattr(connection, "_connection_record"):
        return connection.connection
    return getattr(connection, "dbapi_connection", connection)


def is_async(dialect: Any) -> bool:
    """Version 1.3 has no async drivers."""
    return bool(getattr(dialect, "is_async", False))


def _follow_transactions(sqlalchemy: Any, dialects: Any) -> None:
    def note_statement(connection: Any, _cursor: Any, statement: str, _values: Any, _context: Any, _many: bool) -> None:
        if not _READ.match(statement) and (transaction := transaction_of(connection)):
            transaction.may_have_written = True

    sqlalchemy.event.listen(sqlalchemy.engine.Engine, "before_cursor_execute", note_statement)

    @hooks.wrap(dialects, "do_begin")
    def begin(original: Any, dialect: Any, pooled: Any) -> None:
        original(dialect, pooled)
        if dialect.name != "sqlite":
            with hooks.fitting("sqlalchemy"):
                connection = _unpooled(pooled)
                of_driver = pooled.driver_connection if is_async(dialect) else connection
                transactions.begin(connection, of_driver, is_async(dialect))

    @hooks.wrap(dialects, "do_commit")
    def commit(original: Any, dialect: Any, pooled: Any) -> None:
        original(dialect, pooled)
        transactions.end(_unpooled(pooled), is_committed=True)

    def roll_back(original: Any, owner: Any, connection: Any, *args: Any, **kwargs: Any) -> None:
        original(owner, connection, *args, **kwargs)
        transactions.end(_unpooled(connection), is_committed=False)

    hooks.wrap(dialects, "do_rollback")(roll_back)
    hooks.wrap(sqlalchemy.pool.Pool, "_close_connection")(roll_back)


def _follow_savepoints(dialects: Any) -> None:
    @hooks.wrap(dialects, "do_savepoint")
    def save(original: Any, dialect: Any, connection: Any, name: str) -> Any:
        transaction = transaction_of(connection)
        if transaction is None:
            return original(dialect, connection, name)
        is_of_test = run.test is not None and not run.requests_under_way and not run.is_fork
        with transaction.saving(name, is_boundary=is_of_test and not transaction.has_savepoints):
            return original(dialect, connection, name)

    @hooks.wrap(dialects, "do_rollback_to_savepoint")
    def roll_back_to(original: Any, dialect: Any, connection: Any, name: str) -> None:
        original(dialect, connection, name)
        if transaction := transaction_of(connection):
            transaction.rolled_back_to(name)
            # SQLAlchemy never returns to this savepoint.
            transaction.released(name)

    @hooks.wrap(dialects, "do_release_savepoint")
    def release(original: Any, dialect: Any, connection: Any, name: str) -> None:
        original(dialect, connection, name)
        if transaction := transaction_of(connection):
            transaction.released(name)


def _renew_pools(sqlalchemy: Any) -> None:
    engines: WeakSet[Any] = WeakSet()
    pools = sqlalchemy.pool
    # In version 1.3 not every connection passes the public method.
    connect = "_wrap_pool_connect" if hasattr(sqlalchemy.engine.Engine, "_contextual_connect") else "raw_connection"

    # The constructor has to stay as it is, since SQLAlchemy reads its arguments from its code.
    @hooks.wrap(sqlalchemy.engine.Engine, connect)
    def remember(original: Any, engine: Any, *args: Any, **kwargs: Any) -> Any:
        engines.add(engine)
        return original(engine, *args, **kwargs)

    @hooks.in_snapshot
    def renew() -> None:
        for engine in engines:
            if engine.dialect.name == "sqlite":
                continue
            old = engine.pool
            # Tests choose these pools to share one connection.
            if isinstance(old, pools.StaticPool | pools.AssertionPool):
                hooks.replace(engine, pool=pools.NullPool(old._creator, dialect=old._dialect, _dispatch=old.dispatch))
            else:
                hooks.replace(engine, pool=old.recreate())
