"""Lets the replicas of Django lag. In tests a replica is only a second connection to the primary's database.

A request inserts a lap, and then sums the laps on the alias `replica`. In a case, the queries of that alias run in a
snapshot from before the request, so the sum lacks that lap. The replica catches up once the request waits for it.
"""

import re
import sys
from typing import Any
from weakref import WeakKeyDictionary

from .. import hooks, tool
from ..tool import serving
from ..tool.serving import Served

_NAME_OF_REPLICA = re.compile(r"replica|read|slave|standby|secondary|follower|(^|[-_])ro$", re.IGNORECASE)
_WRITE = re.compile(r"\s*(insert|update|delete|replace|merge|with)\b", re.IGNORECASE)
_WAIT = re.compile(r"wal_replay|wait_for_executed_gtid_set|(master|source)_(pos|gtid)_wait", re.IGNORECASE)
_SNAPSHOTS = {
    # PostgreSQL takes its snapshot at the first query.
    "postgresql": ("BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT 1"),
    "mysql": ("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", "START TRANSACTION WITH CONSISTENT SNAPSHOT"),
}


class _Request:
    def __init__(self) -> None:
        self.has_written = False
        # The queries on replicas since its last write. A repeat among them polls for that write.
        self.queries: set[str] = set()
        # By alias: the connection that keeps the old state.
        self.lagging: dict[str, Any] = {}

    def catch_up(self) -> None:
        for database in self.lagging.values():
            database.create_cursor().execute("COMMIT")


_requests: WeakKeyDictionary[Served, _Request] = WeakKeyDictionary()


def install(utils: Any) -> None:
    @hooks.wrap_in_forks(utils.CursorWrapper, "_execute", "_executemany")
    def execute(original: Any, cursor: Any, sql: Any, params: Any, *more: Any) -> Any:
        served = serving.current.get()
        if served is not None:
            _before_statement(_requests.setdefault(served, _Request()), cursor, str(sql), params)
        return original(cursor, sql, params, *more)


def _before_statement(request: _Request, cursor: Any, sql: str, params: Any) -> None:
    if not _is_replica(cursor.db):
        if _WRITE.match(sql):
            request.has_written = True
            request.queries.clear()
        return
    if request.has_written:
        tool.tell("traced", kind="replica-read")
    if lagging := request.lagging.get(cursor.db.alias):
        query = f"{sql} {params!r}"
        if request.has_written and (query in request.queries or _WAIT.search(sql)):
            request.catch_up()
        request.queries.add(query)
        cursor.cursor = lagging.create_cursor()


def _is_replica(database: Any) -> bool:
    """A mirror may also be a second connection to the primary, as for a log that outlasts a rollback."""
    settings = database.settings_dict
    primary = settings.get("TEST", {}).get("MIRROR")
    if not primary or database.vendor not in _SNAPSHOTS:
        return False
    of_primary = sys.modules["django.db"].connections[primary].settings_dict
    is_elsewhere = any(settings.get(key) != of_primary.get(key) for key in ("HOST", "PORT"))
    return is_elsewhere or _NAME_OF_REPLICA.search(database.alias) is not None


def lag(served: Served) -> None:
    """Called before the application sees the request."""
    request = _requests.setdefault(served, _Request())
    for replica in filter(_is_replica, sys.modules["django.db"].connections.all()):
        database = replica.copy()
        database.inc_thread_sharing()
        database.ensure_connection()
        for statement in _SNAPSHOTS[database.vendor]:
            database.create_cursor().execute(statement)
        request.lagging[replica.alias] = database

    def end(_has_succeeded: bool) -> None:
        request.catch_up()
        while request.lagging:
            request.lagging.popitem()[1].close()

    served.last_steps.append(end)
