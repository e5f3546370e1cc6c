from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit

from .. import hooks
from ..tool import run
from . import logins


def install(asyncpg: Any) -> None:
    @hooks.wrap(asyncpg.connection, "connect")
    async def connect(original: Any, dsn: str | None = None, **given: Any) -> Any:
        named = {**_parse(dsn or ""), **{key: value for key, value in given.items() if value}}
        store, user, database = logins.postgres(named["host"], named["port"], named["user"], named["database"])
        given.pop("direct_tls", None)
        given.update(host=run.HOST, port=store.port, user=user, database=database, password="", ssl=False)
        connection = await original(dsn, **given)
        store.adopt(connection)
        return connection

    asyncpg.connect = asyncpg.connection.connect

    # The slots of the original allow no weak reference.
    asyncpg.pool.PoolConnectionHolder = type("PoolConnectionHolder", (asyncpg.pool.PoolConnectionHolder,), {})
    holders = hooks.instances(asyncpg.pool.PoolConnectionHolder)

    @hooks.in_snapshot
    def forget_connections() -> None:
        for holder in holders():
            hooks.replace(holder, _con=None, _inactive_callback=None)


def _parse(dsn: str) -> dict[str, str | None]:
    url = urlsplit(dsn)
    query = dict(parse_qsl(url.query))
    host, _, port = url.netloc.rpartition("@")[2].partition(",")[0].partition(":")
    parts = {"host": host, "port": port, "user": url.username, "database": url.path[1:] or query.get("dbname")}
    return {key: unquote(value) if value else query.get(key) for key, value in parts.items()}
