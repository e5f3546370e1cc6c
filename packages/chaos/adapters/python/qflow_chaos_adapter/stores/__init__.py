"""Leads each connection of a driver to the run's own store. `psycopg.connect("host=db")` reaches the run's PostgreSQL
on loopback, through its proxy in a case. If the run has no such store, it stops.
"""

from typing import Any
from weakref import WeakKeyDictionary

from .. import tool
from ..tool import run, timeouts

USUAL_PORTS = {"postgres": 5432, "mysql": 3306, "redis": 6379, "mongodb": 27017}


class Store:
    def __init__(self, fields: dict[str, Any]) -> None:
        self.name: str = fields["name"]
        self.protocol: str = fields["protocol"]
        self.user: str = fields["user"]
        self.direct_port: int = fields["directPort"]
        self.proxied_port: int = fields["proxiedPort"]
        self._logins: set[tuple[str | None, str | None]] = set()

    @property
    def port(self) -> int:
        return self.proxied_port if run.is_fork or run.is_observing else self.direct_port

    def log_in(self, user: str | None, database: str | None) -> None:
        if (user, database) not in self._logins:
            with timeouts.suspended():
                tool.tell("login", store=self.name, user=user or None, database=database or None)
            self._logins.add((user, database))

    def adopt(self, connection: object) -> None:
        _led[connection] = self


own = [Store(fields) for fields in run.settings["stores"]]
opened_protocols: set[str] = set()
_led: WeakKeyDictionary[object, Store] = WeakKeyDictionary()


def at_port(port: object) -> Store | None:
    return next((store for store in own if str(port) in (str(store.direct_port), str(store.proxied_port))), None)


def first_of(protocol: str) -> Store | None:
    return next((store for store in own if store.protocol == protocol), None)


def choose(protocol: str, host: object, port: object) -> Store:
    """`host` may be the path of a socket. Stops the run if it has no such store."""
    named = at_port(port)
    store = named if named and named.protocol == protocol else first_of(protocol)
    if store is None:
        address = host if str(host).startswith("/") else f"{host or 'localhost'}:{port or USUAL_PORTS[protocol]}"
        tool.stop("missing-store", protocol=protocol, address=str(address))
    opened_protocols.add(protocol)
    # Each process tells the tool that it uses this store.
    store.log_in(None, None)
    return store


def of_connection(connection: object) -> Store | None:
    try:
        # Tracing libraries hand out proxies.
        return _led.get(getattr(connection, "__wrapped__", connection))
    except TypeError:
        return None


def has_only_sqlite() -> bool:
    return opened_protocols - {"redis"} == {"sqlite"}
