"""Tests hand one session or connection to every request. In a fork each request gets its own, as in production."""

from collections.abc import Callable
from contextlib import suppress
from typing import Any

from .. import hooks
from ..tool import serving
from .sqlalchemy import is_async, transaction_of

_of_test: dict[int, object] = {}


def install(orm: Any) -> None:
    from sqlalchemy.engine import Connection

    connections = hooks.instances(Connection)

    @hooks.in_snapshot
    def unshare() -> None:
        sessions = list(orm.session._sessions.values())
        _of_test.update((id(one), one) for one in [*connections(), *sessions])
        for session in sessions:
            _forward(session, orm.Session)

    @hooks.wrap_in_forks(orm.session.SessionTransaction, "_connection_for_bind")
    def connect(original: Any, transaction: Any, bind: Any, *args: Any, **kwargs: Any) -> Any:
        return original(transaction, bind.engine if id(bind) in _of_test else bind, *args, **kwargs)


def own_row(row: Any, session_for: Callable[[Any], Any] = lambda session: session) -> Any:
    """Reads a row of the test's session again, in the session of this request."""
    state = row._sa_instance_state
    if id(state.session) not in _of_test or state.identity is None:
        return row
    session = session_for(state.session)
    # Version 1.3 has this method only on queries.
    if not hasattr(session, "get"):
        return session.query(type(row)).get(state.identity) or row
    return session.get(type(row), state.identity) or row


def _forward(shared: Any, base: Any) -> None:
    kind, fields = type(shared), vars(shared)

    def target() -> Any:
        served = serving.current.get()
        return shared if served is None else served.own(shared, lambda: _open(served, kind, base, fields))

    methods = {
        "__getattribute__": lambda _, name: object.__getattribute__(target(), name),
        "__setattr__": lambda _, name, value: object.__setattr__(target(), name, value),
    }
    shared.__class__ = type(kind.__name__, (kind,), methods)


def _open(served: serving.Served, kind: Any, base: Any, fields: dict[str, Any]) -> Any:
    # The arguments of a subclass are unknown, so the options are copied. Listeners and patched methods stay behind.
    session = object.__new__(kind)
    with hooks.fitting("sqlalchemy"):
        base.__init__(session, info=fields.get("info"))
        options = ("bind", "binds", "_Session__binds", "autoflush", "expire_on_commit", "future", "_query_cls")
        vars(session).update(
            {name: one for name, one in fields.items() if name in options or not hasattr(session, name)}
        )

    def connections() -> list[Any]:
        with hooks.fitting("sqlalchemy"):
            # Version 1.3 has only the attribute.
            transaction = session.get_transaction() if hasattr(session, "get_transaction") else session.transaction
            return [entry[0] for entry in transaction._connections.values()] if transaction else []

    def close(has_succeeded: bool) -> None:
        try:
            # The test sees flushed rows without a commit, so the real dependency must be the one to commit.
            if has_succeeded and session.is_active and any(map(_has_written, connections())):
                session.commit()
        finally:
            with suppress(Exception):
                session.close()

    def close_if_async(has_succeeded: bool) -> None:
        if any(is_async(connection.dialect) for connection in connections()):
            close(has_succeeded)

    served.last_steps_in_loop.append(close_if_async)
    served.last_steps.append(close)
    return session


def _has_written(connection: Any) -> bool:
    transaction = None if connection.invalidated or connection.closed else transaction_of(connection)
    return transaction is not None and bool(transaction.may_have_written)
