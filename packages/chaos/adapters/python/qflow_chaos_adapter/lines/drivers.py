"""Hooks the construction of the drivers' errors, which precedes any handler and costs a successful call nothing."""

import sys
from collections.abc import Callable
from contextlib import suppress
from functools import partial, wraps
from typing import Any

from ..hooks.imports import on_import
from . import stacks_file
from .frames import frames_awaiting, running_frames

# redis-py strips the code from the message.
_REDIS_CODES = {"ReadOnlyError": "READONLY", "BusyLoadingError": "LOADING", "ExecAbortError": "EXECABORT"}


def install() -> None:
    for name, hook in {
        "psycopg": _psycopg,
        "psycopg2": _psycopg2,
        "asyncpg": _asyncpg,
        "pymysql.err": _mysql,
        "MySQLdb._exceptions": _mysql,
        "MySQLdb.connections": _mysqlclient,
        "redis.exceptions": _redis,
        "pymongo.errors": _pymongo,
    }.items():
        on_import(name, partial(_quietly, hook))


def _quietly(action: Callable[..., object], *arguments: Any) -> None:
    """A hook that does not fit its library only costs a finding its line."""
    with suppress(Exception):
        action(*arguments)


def _on_error(base: Any, notice: Callable[[Any], object]) -> None:
    own = vars(base).get("__init__")

    @wraps(base.__init__)
    def initialize(error: Any, /, *arguments: Any, **options: Any) -> None:
        (partial(own, error) if own else super(base, error).__init__)(*arguments, **options)
        with suppress(Exception):
            if stacks_file.exists():
                notice(error)

    base.__init__ = initialize


def _record(protocol: str, base: Any, code_of: Callable[[Any], object]) -> None:
    """An error of the driver itself has no code, so `code_of` may raise or return None."""

    def append(error: Any) -> None:
        if code := code_of(error):
            stacks_file.append(protocol, str(code), running_frames())

    _on_error(base, append)


def _psycopg(module: Any) -> None:
    _record("postgres", module.Error, lambda error: error.sqlstate)


def _psycopg2(module: Any) -> None:
    # `pgcode` is set only after the construction.
    codes = {kind: code for code, kind in module._psycopg.sqlstate_errors.items()}
    # The code of an error that ends the session is lost, so that of a failed connection stands for it.
    codes[module.OperationalError] = "08006"
    _record("postgres", module.DatabaseError, lambda error: codes[type(error)])


def _asyncpg(module: Any) -> None:
    """A callback of the socket makes the error. In the loop's next turn a future holds it, and its task still waits."""

    def append(error: Any) -> None:
        for task in sys.modules["asyncio"].all_tasks():
            if task._fut_waiter is not None and task._fut_waiter._exception is error:
                stacks_file.append("postgres", error.sqlstate, frames_awaiting(task))

    def append_soon(error: Any) -> None:
        sys.modules["asyncio"].get_running_loop().call_soon(_quietly, append, error)

    _on_error(module.PostgresError, append_soon)


def _mysql(module: Any) -> None:
    _record("mysql", module.MySQLError, lambda error: int(error.args[0]))


def _mysqlclient(module: Any) -> None:
    """Before Python 3.12, an error of C code is constructed at its first handler, when the inner frames are gone."""

    def with_handler(method: Any) -> Any:
        @wraps(method)
        def call(*arguments: Any, **options: Any) -> Any:
            with suppress():  # noqa: B022
                return method(*arguments, **options)

        return call

    if sys.version_info < (3, 12):
        for name in ("query", "commit"):
            setattr(module.Connection, name, with_handler(getattr(module.Connection, name)))


def _redis(module: Any) -> None:
    def code_of(error: Any) -> str:
        # BUSY has no class of its own, so its code stays in the message.
        return _REDIS_CODES.get(type(error).__name__, "BUSY" if str(error).startswith("BUSY ") else "ERR")

    for base in (module.ResponseError, module.BusyLoadingError):
        _record("redis", base, code_of)


def _pymongo(module: Any) -> None:
    for base in (module.OperationFailure, module.AutoReconnect):
        _record("mongodb", base, lambda error: error.details["code"])
