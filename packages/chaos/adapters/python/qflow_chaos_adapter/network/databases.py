"""Checks the parameters of drivers that connect in native code. Under tests, `drivers` leads them to the stores."""

import os
from collections.abc import Sequence
from typing import Any

from .. import hooks
from ..tool import run
from . import connections

_ADDRESS = ("hostaddr", "host", "port")
# Each build of a client has one of these as its default, and does not tell which.
_LIBPQ_FOLDERS = ("/var/run/postgresql", "/run/postgresql", "/tmp")
_MYSQL_SOCKETS = ("/var/run/mysqld/mysqld.sock", "/var/lib/mysql/mysql.sock", "/tmp/mysql.sock")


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
        if not host or host == "localhost":
            named = (args[5] if args[5:] else kwargs.get("unix_socket")) or os.getenv("MYSQL_UNIX_PORT")
            _check_sockets(module, [named] if named else _MYSQL_SOCKETS)
        elif routed := _lead(module, host, port or 3306):
            kwargs.update(zip(("user", "password", "database"), args[1:], strict=False), host=run.HOST, port=routed)
            args = ()
        original(connection, *args, **kwargs)


def _lead_libpq(driver: Any, given: dict[str, str]) -> dict[str, object]:
    """Returns the parameters to replace."""
    address, host, port = (given.get(key) or os.getenv(f"PG{key.upper()}", "") for key in _ADDRESS)
    names = (address or host).split(",")
    for name, number in zip(names, port.split(",") * len(names), strict=False):
        dialled = int(number) if number.isdecimal() else 5432
        if not name or name.startswith(("/", "@")):
            _check_sockets(driver, [f"{folder}/.s.PGSQL.{dialled}" for folder in ([name] if name else _LIBPQ_FOLDERS)])
        elif routed := _lead(driver, name, dialled):
            return {"hostaddr": ",".join([run.HOST] * len(names)), "port": routed}
    return {}


def _check_sockets(driver: Any, paths: Sequence[str]) -> None:
    try:
        for path in paths:
            connections.check_machine_socket(path, is_native=True)
    except ConnectionRefusedError as error:
        raise driver.OperationalError(*error.args) from None


def _lead(driver: Any, host: str, port: int) -> int | None:
    try:
        return connections.lead(host, port, is_native=True)
    except ConnectionRefusedError as error:
        raise driver.OperationalError(*error.args) from None
