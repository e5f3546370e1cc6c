"""Checks the parameters of drivers that connect in native code. Under tests, `drivers` leads them to the stores."""

import os
from typing import Any

from .. import hooks
from ..tool import run
from . import connections

_ADDRESS = ("hostaddr", "host", "port")


def install_in_psycopg(psycopg: Any) -> None:
    def connect(original: Any, kind: Any, /, conninfo: str = "", **kwargs: Any) -> Any:
        named = {key: str(kwargs[key]) for key in _ADDRESS if kwargs.get(key) is not None}
        changes = _lead_libpq(psycopg, psycopg.conninfo.conninfo_to_dict(conninfo) | named)
        return original(kind, conninfo, **(kwargs | changes))

    for kind in (psycopg.Connection, psycopg.AsyncConnection):
        hooks.wrap(kind, "connect")(connect)
    psycopg.connect = psycopg.Connection.connect


def install_in_psycopg2(psycopg2: Any) -> None:
    @hooks.wrap(psycopg2, "_connect")
    def connect(original: Any, dsn: str, /, *args: Any, **kwargs: Any) -> Any:
        changes = _lead_libpq(psycopg2, psycopg2.extensions.parse_dsn(dsn))
        return original(psycopg2.extensions.make_dsn(dsn, **changes), *args, **kwargs)


def install_in_mysqlclient(module: Any) -> None:
    @hooks.wrap(module.Connection, "__init__")
    def connect(original: Any, connection: Any, /, *args: Any, **kwargs: Any) -> None:
        host = args[0] if args else kwargs.get("host")
        port = args[4] if args[4:] else kwargs.get("port")
        # This driver takes "localhost" for its Unix socket.
        if host and host != "localhost" and (routed := _lead(module, host, port or 3306)):
            kwargs.update(zip(("user", "password", "database"), args[1:], strict=False), host=run.HOST, port=routed)
            args = ()
        original(connection, *args, **kwargs)


def _lead_libpq(driver: Any, given: dict[str, str]) -> dict[str, object]:
    """Returns the parameters to replace."""
    address, host, port = (given.get(key) or os.getenv(f"PG{key.upper()}", "") for key in _ADDRESS)
    names = (address or host).split(",")
    for name, number in zip(names, port.split(",") * len(names), strict=False):
        is_tcp = name and not name.startswith(("/", "@"))
        if is_tcp and (routed := _lead(driver, name, int(number) if number.isdecimal() else 5432)):
            return {"hostaddr": ",".join([run.HOST] * len(names)), "port": routed}
    return {}


def _lead(driver: Any, host: str, port: int) -> int | None:
    try:
        return connections.lead(host, port, is_native=True)
    except ConnectionRefusedError as error:
        raise driver.OperationalError(*error.args) from None
