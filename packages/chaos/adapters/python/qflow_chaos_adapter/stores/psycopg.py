from typing import Any

from .. import hooks
from . import Store, logins


def install(psycopg: Any) -> None:
    parse = psycopg.conninfo.conninfo_to_dict

    def lead(conninfo: str, given: logins.Options) -> tuple[Store, logins.Options]:
        return logins.libpq({**given, **parse(conninfo), **{key: one for key, one in given.items() if one is not None}})

    @hooks.wrap(psycopg.Connection, "connect")
    def connect(original: Any, kind: Any, conninfo: str = "", **given: Any) -> Any:
        store, options = lead(conninfo, given)
        connection = original(kind, **options)
        store.adopt(connection)
        return connection

    @hooks.wrap(psycopg.AsyncConnection, "connect")
    async def connect_async(original: Any, kind: Any, conninfo: str = "", **given: Any) -> Any:
        store, options = lead(conninfo, given)
        connection = await original(kind, **options)
        store.adopt(connection)
        return connection

    psycopg.connect = psycopg.Connection.connect
