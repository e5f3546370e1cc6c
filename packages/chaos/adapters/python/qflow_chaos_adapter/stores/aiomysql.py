from collections import deque
from typing import Any

from .. import hooks
from ..tool import run
from . import logins


def install(aiomysql: Any) -> None:
    pools = hooks.instances(aiomysql.Pool)

    @hooks.wrap(aiomysql.Connection, "_connect")
    async def connect(original: Any, own: Any) -> None:
        with hooks.fitting("aiomysql"):
            store = logins.mysql(own._unix_socket or own._host, own._port, own._db)
            hooks.replace(own, _host=run.HOST, _port=store.port, _unix_socket=None, _user=store.user, _password="")
            hooks.replace(own, _ssl_context=None, client_flag=own.client_flag & ~aiomysql.connection.CLIENT.SSL)
        await original(own)
        store.adopt(own)

    @hooks.in_snapshot
    def forget_connections() -> None:
        for pool in pools():
            hooks.replace(pool, _free=deque(maxlen=pool._free.maxlen), _used=set())
