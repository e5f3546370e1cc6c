from typing import Any

from .. import hooks, stores
from . import logins


def install(module: Any) -> None:
    @hooks.wrap(module.MySQLConnectionAbstract, "config")
    def configure(original: Any, connection: Any, **given: Any) -> None:
        store, options = logins.mysql_options(given)
        original(connection, **options, ssl_disabled=True)
        store.adopt(connection)

    @hooks.wrap(module.MySQLConnectionAbstract, "connect")
    def connect(original: Any, connection: Any, **given: Any) -> None:
        # A pool reconnects without options, and a fork needs the other port.
        store = stores.of_connection(connection)
        original(connection, **(given or {"port": store and store.port}))
