"""libpq connects in native code, so the guard checks its parameters. Under tests, `drivers` leads it to a store."""

import os
from typing import Any

from .. import hooks
from . import connections


def install_in_psycopg(psycopg: Any) -> None:
    @hooks.wrap(psycopg.BaseConnection, "_connect_gen")
    def connect(original: Any, kind: Any, /, conninfo: str = "", **kwargs: Any) -> Any:
        _check(psycopg, psycopg.conninfo.conninfo_to_dict(conninfo))
        return original(kind, conninfo, **kwargs)


def install_in_psycopg2(psycopg2: Any) -> None:
    @hooks.wrap(psycopg2, "_connect")
    def connect(original: Any, dsn: str, /, *args: Any, **kwargs: Any) -> Any:
        _check(psycopg2, psycopg2.extensions.parse_dsn(dsn))
        return original(dsn, *args, **kwargs)


def _check(driver: Any, given: dict[str, str]) -> None:
    address, host, port = (given.get(key) or os.getenv(f"PG{key.upper()}", "") for key in ("hostaddr", "host", "port"))
    names, ports = (address or host).split(","), port.split(",")
    try:
        for name, number in zip(names, ports * len(names), strict=False):
            if name and not name.startswith(("/", "@")):
                connections.check(name, int(number) if number.isdecimal() else 5432)
    except ConnectionRefusedError as error:
        raise driver.OperationalError(str(error)) from None
