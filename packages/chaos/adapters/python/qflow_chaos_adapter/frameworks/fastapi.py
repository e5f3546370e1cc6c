"""An override may hand one row of the test to every request, as its user. A real login reads it each time."""

import sys
from typing import Any

from .. import hooks
from ..transactions import in_greenlet
from ..transactions.sqlalchemy import is_async


def install(routing: Any) -> None:
    from fastapi.dependencies import utils

    async def reload_rows(original: Any, *args: Any, **kwargs: Any) -> Any:
        solved = await original(*args, **kwargs)
        if "sqlalchemy.orm" in sys.modules:
            from ..transactions.sqlalchemy_sessions import own_row

            with hooks.fitting("fastapi"):
                values = solved[0] if isinstance(solved, tuple) else solved.values
            for name, value in values.items():
                if hasattr(type(value), "__mapper__"):
                    values[name] = await _without_blocking(own_row, value)
        return solved

    for module in (routing, utils):
        hooks.wrap_in_forks(module, "solve_dependencies")(reload_rows)


async def _without_blocking(reload: hooks.Function, row: Any) -> Any:
    from sqlalchemy.orm import object_session
    from starlette.concurrency import run_in_threadpool

    session = object_session(row)
    if session is None:
        return row
    dialect = session.get_bind(type(row).__mapper__).dialect
    return await (in_greenlet(lambda: reload(row)) if is_async(dialect) else run_in_threadpool(reload, row))
