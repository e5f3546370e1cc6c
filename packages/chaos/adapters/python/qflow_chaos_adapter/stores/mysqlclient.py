from typing import Any

from .. import hooks
from . import logins, pymysql

_POSITIONAL = ("host", "user", "password", "database", "port", "unix_socket", "conv", "connect_timeout")


def install(module: Any) -> None:
    # PyMySQL can install itself under this name.
    if not hasattr(module, "_mysql"):
        pymysql.install(module)
        return

    @hooks.wrap(module.Connection, "__init__")
    def connect(original: Any, connection: Any, *args: Any, **kwargs: Any) -> None:
        store, options = logins.mysql_options({**dict(zip(_POSITIONAL, args, strict=False)), **kwargs})
        original(connection, **options, ssl_mode="DISABLED")
        store.adopt(connection)
