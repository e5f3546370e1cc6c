"""Django has connections for each thread. A test may have put its own there, such as a replica that is the writer."""

from typing import Any

from .. import hooks
from ..tool import run


def keep_assigned_connections(utils: Any) -> None:
    assigned: dict[tuple[int, str], Any] = {}

    @hooks.wrap(utils.ConnectionHandler, "__setitem__")
    def assign(original: Any, handler: Any, alias: str, connection: Any) -> None:
        original(handler, alias, connection)
        if not run.is_fork:
            assigned[id(handler), alias] = connection

    @hooks.wrap(utils.ConnectionHandler, "__delitem__")
    def remove(original: Any, handler: Any, alias: str) -> None:
        original(handler, alias)
        assigned.pop((id(handler), alias), None)

    @hooks.wrap_in_forks(utils.ConnectionHandler, "create_connection")
    def create(original: Any, handler: Any, alias: str) -> Any:
        def own(connection: Any) -> Any:
            return original(handler, alias) if connection.alias == alias else handler[connection.alias]

        of_test = assigned.get((id(handler), alias))
        if _is_connection(of_test):
            return own(of_test)
        fields = getattr(of_test, "__dict__", {})
        if not any(map(_is_connection, fields.values())):
            return original(handler, alias)
        # `copy` would not end on a proxy that forwards its missing attributes.
        proxy = object.__new__(type(of_test))
        vars(proxy).update({name: own(one) if _is_connection(one) else one for name, one in fields.items()})
        return proxy


def _is_connection(value: object) -> bool:
    return hooks.is_instance(value, "django.db.backends.base.base", "BaseDatabaseWrapper")
