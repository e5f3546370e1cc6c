"""Notes that the tests use SQLite, and refuses writes to its files in a fork, since no reset would undo them."""

import sys
from contextlib import suppress
from os import fsdecode
from os.path import realpath
from typing import Any
from weakref import WeakKeyDictionary

from .. import hooks, stores, tool
from ..tool import run

_FACTORY_POSITION = 4
_CHANGES = ("INSERT", "UPDATE", "DELETE", "ALTER_TABLE", "REINDEX", "ANALYZE", "ATTACH")
_WRITING_PRAGMAS = ("user_version", "application_id", "schema_version")


def install(sqlite: Any) -> None:
    changes = {getattr(sqlite, f"SQLITE_{name}") for name in _CHANGES}
    files: WeakKeyDictionary[Any, str] = WeakKeyDictionary()
    # The original allows no weak reference.
    factory = type("Connection", (sqlite.Connection,), {})

    def protect(connection: Any, file: str) -> None:
        def authorize(action: int, name: str | None, value: str | None, schema: str | None, _trigger: object) -> Any:
            is_pragma = action == sqlite.SQLITE_PRAGMA and name in _WRITING_PRAGMAS and value is not None
            if (action not in changes and not is_pragma) or schema == "temp":
                return sqlite.SQLITE_OK
            tool.tell("refused", kind="sqlite", target=run.relative(file))
            return sqlite.SQLITE_DENY

        connection.set_authorizer(authorize)

    @hooks.wrap(sqlite, "connect")
    def connect(original: Any, database: Any, *args: Any, **kwargs: Any) -> Any:
        if sys._getframe(2).f_globals.get("__name__", "").startswith(("coverage.", "testmon.")):
            return original(database, *args, **kwargs)
        stores.opened_protocols.add("sqlite")
        if len(args) <= _FACTORY_POSITION and kwargs.get("factory", sqlite.Connection) is sqlite.Connection:
            kwargs["factory"] = factory
        connection = original(database, *args, **kwargs)
        if file := _file_of(fsdecode(database)):
            with suppress(TypeError):
                files[connection] = file
            if run.is_fork:
                protect(connection, file)
        return connection

    @hooks.in_snapshot
    def protect_open_files() -> None:
        for connection, file in list(files.items()):
            # No request can use a connection that is closed, or tied to another thread.
            with suppress(sqlite.ProgrammingError):
                protect(connection, file)


def _file_of(database: str) -> str | None:
    path, _, query = database.removeprefix("file:").partition("?")
    return None if path in ("", ":memory:") or "mode=memory" in query else realpath(path)
