"""Swaps Django's SQLite, which ignores row locks, for the run's database."""

import sys
from importlib.util import find_spec
from typing import Any

from .. import hooks, stores, tool
from ..tool import run
from .django_extensions import swapped_aliases

_SQLITE = "django.db.backends.sqlite3"
_ENGINES = {"postgres": "django.db.backends.postgresql", "mysql": "django.db.backends.mysql"}
_DRIVERS = {"postgres": ("psycopg", "psycopg2"), "mysql": ("MySQLdb", "pymysql")}


def swap_sqlite(utils: Any) -> None:
    candidates = [store for store in stores.own if store.protocol in _ENGINES]

    # The settings are final only here, after conftest.py and settings.configure().
    @hooks.wrap(utils.ConnectionHandler, "configure_settings")
    def configure(original: Any, handler: Any, given: Any) -> Any:
        databases = original(handler, given)
        if candidates and given is None and databases["default"].get("ENGINE") == _SQLITE:
            usable = [store for store in candidates if any(map(_is_installed, _DRIVERS[store.protocol]))]
            if not usable:
                tool.stop("missing-driver", protocol=candidates[0].protocol)
            _swap(databases, usable[0])
        return databases


def keep_open(base: Any) -> None:
    """Django never closes SQLite in memory. On the run's database, that call would end the transaction of the test."""

    @hooks.wrap(base.BaseDatabaseWrapper, "close")
    def close(original: Any, database: Any) -> None:
        is_of_test = any(getattr(block, "_from_testcase", False) for block in getattr(database, "atomic_blocks", ()))
        if run.is_fork or not is_of_test or database.alias not in swapped_aliases:
            original(database)


def _swap(databases: dict[str, Any], store: stores.Store) -> None:
    if store.protocol == "mysql" and not _is_installed("MySQLdb"):
        import pymysql

        pymysql.install_as_MySQLdb()
    names: dict[str, str] = {}
    for alias, database in databases.items():
        if database.get("ENGINE") == _SQLITE:
            # Aliases of one file stay aliases of one database.
            file = str(database.get("NAME") or ":memory:")
            name = names.setdefault(alias if file == ":memory:" else file, f"django_{alias}")
            database.update(ENGINE=_ENGINES[store.protocol], NAME=name, OPTIONS={})
            database.update(HOST=run.HOST, PORT=store.proxied_port, USER=store.user)
            database.setdefault("TEST", {})["NAME"] = None
            swapped_aliases.add(alias)
    tool.tell("swapped", store=store.name)


def _is_installed(name: str) -> bool:
    return name in sys.modules or find_spec(name) is not None
