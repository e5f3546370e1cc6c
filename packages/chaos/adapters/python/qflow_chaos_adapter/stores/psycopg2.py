from typing import Any

from .. import hooks
from . import logins


def install(psycopg2: Any) -> None:
    parse, make = psycopg2.extensions.parse_dsn, psycopg2.extensions.make_dsn

    @hooks.wrap(psycopg2, "_connect")
    def connect(original: Any, dsn: str, *args: Any, **kwargs: Any) -> Any:
        store, options = logins.libpq(parse(dsn))
        connection = original(make(**options), *args, **kwargs)
        store.adopt(connection)
        return connection


def empty_pools(module: Any) -> None:
    pools = hooks.instances(module.AbstractConnectionPool)

    @hooks.in_snapshot
    def forget_connections() -> None:
        for pool in pools():
            hooks.replace(pool, _pool=[], _used={}, _rused={})
