from typing import Any

from .. import hooks
from ..tool import run
from . import logins


def install(module: Any) -> None:
    @hooks.wrap(module.Connection, "connect")
    def connect(original: Any, own: Any, sock: object = None) -> None:
        with hooks.fitting("pymysql"):
            store = logins.mysql(own.unix_socket or own.host, own.port, own.db)
            hooks.replace(own, host=run.HOST, port=store.port, unix_socket=None, user=store.user, password=b"")
            hooks.replace(own, ssl=False, client_flag=own.client_flag & ~module.CLIENT.SSL)
            own._ssl_required = False
        # A given socket could lead anywhere.
        original(own)
        store.adopt(own)
