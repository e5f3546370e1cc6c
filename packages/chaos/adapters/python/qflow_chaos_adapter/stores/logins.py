"""Rewrites the options of a connection, for the drivers that share their names."""

import os
from typing import Any

from .. import stores
from ..tool import run
from . import Store

Options = dict[str, Any]

_LIBPQ_DEMANDS = ("ssl", "require", "gss", "channel_binding", "target_session_attrs")
_MYSQL_DEMANDS = ("ssl", "tls", "passw", "unix_socket", "named_pipe", "read_default", "auth_plugin", "option_", "user")


def postgres(host: object, port: object, user: str | None, database: str | None) -> tuple[Store, str, str]:
    """Returns the store with the user and the database, which then exist there."""
    store = stores.choose("postgres", host or os.environ.get("PGHOST"), port or os.environ.get("PGPORT"))
    user = user or os.environ.get("PGUSER") or store.user
    database = database or os.environ.get("PGDATABASE") or user
    store.log_in(user, database)
    return store, user, database


def libpq(given: Options) -> tuple[Store, Options]:
    host = given.get("host") or given.get("hostaddr")
    store, user, database = postgres(host, given.get("port"), given.get("user"), given.get("dbname"))
    own = {key: value for key, value in given.items() if not key.startswith(_LIBPQ_DEMANDS)}
    # Each option is stated, since a variable or a service file would fill the gap.
    own.update(host=run.HOST, hostaddr=run.HOST, port=store.port, user=user, dbname=database)
    own.update(sslmode="disable", gssencmode="disable", channel_binding="disable", target_session_attrs="any")
    return store, own


def mysql(host: object, port: object, database: str | bytes | None) -> Store:
    store = stores.choose("mysql", host, port)
    store.log_in(None, os.fsdecode(database or ""))
    return store


def mysql_options(given: Options) -> tuple[Store, Options]:
    store = mysql(
        given.get("unix_socket") or given.get("host"), given.get("port"), given.get("database") or given.get("db")
    )
    own = {key: value for key, value in given.items() if not key.startswith(_MYSQL_DEMANDS)}
    return store, {**own, "host": run.HOST, "port": store.port, "user": store.user, "password": ""}
