"""The containers of the tests start as always, but the run's store takes the place of a store's container."""

from typing import Any

from .. import hooks, stores, tool
from ..network import connections
from ..tool import run, timeouts

# The server of the image listens on TCP only after its scripts in /docker-entrypoint-initdb.d have run.
_DUMP = """command -v pg_dump >/dev/null || exit
for attempt in $(seq 600); do pg_isready -q -h 127.0.0.1 && break; sleep 0.1; done
export PGPASSWORD="$POSTGRES_PASSWORD"
pg_dumpall -h 127.0.0.1 -U "$0" -l "$1" --roles-only --no-role-passwords 2>/dev/null &&
  pg_dump -h 127.0.0.1 -U "$0" -d "$1" --inserts 2>/dev/null"""


def install(module: Any) -> None:
    @hooks.wrap(module.DockerContainer, "start")
    def start(original: Any, container: Any, /, *args: Any, **kwargs: Any) -> Any:
        with connections.managing_containers():
            started = original(container, *args, **kwargs)
        with hooks.fitting("testcontainers"):
            replacing = [store for port in container.ports if (store := _store_at(port))]
        for store in [] if run.is_fork else replacing:
            content = _content_of(container, store)
            with timeouts.suspended():
                tool.tell("container", store=store.name, **content)
        return started

    # So the address also serves programs without an adapter, such as psql.
    @hooks.wrap(module.DockerContainer, "get_exposed_port")
    def get_exposed_port(original: Any, container: Any, port: object) -> Any:
        store = _store_at(port)
        return store.port if store else original(container, port)


def _store_at(port: object) -> stores.Store | None:
    number = str(port).removesuffix("/tcp")
    return next((store for store in stores.own if str(stores.USUAL_PORTS[store.protocol]) == number), None)


def _content_of(container: Any, store: stores.Store) -> dict[str, object]:
    variables = container.env
    if store.protocol == "mysql":
        return {"database": variables.get("MYSQL_DATABASE") or variables.get("MARIADB_DATABASE")}
    if store.protocol != "postgres":
        return {}
    user = variables.get("POSTGRES_USER") or "postgres"
    database = variables.get("POSTGRES_DB") or user
    exit_code, output = container.exec(["sh", "-c", _DUMP, user, database])
    return {"user": user, "database": database, "dump": output.decode(errors="replace") if exit_code == 0 else None}
