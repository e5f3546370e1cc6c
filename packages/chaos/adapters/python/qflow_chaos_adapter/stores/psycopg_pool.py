"""A pool's workers and connections stay with the test, so in a fork it connects for each use."""

from typing import Any

from .. import hooks


def install(module: Any) -> None:
    for kind in (module.ConnectionPool, module.AsyncConnectionPool):
        _bypass(kind, kind._connect)


def _bypass(kind: Any, connect: hooks.Function) -> None:
    @hooks.wrap_in_forks(kind, "getconn")
    def take(_original: Any, pool: Any, timeout: float | None = None) -> Any:
        return connect(pool, timeout)

    @hooks.wrap_in_forks(kind, "putconn")
    def give_back(_original: Any, _pool: Any, conn: Any) -> Any:
        conn._pool = None
        return conn.close()
