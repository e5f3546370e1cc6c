from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from .. import hooks, tool
from ..tool import run, timeouts
from .unittest import report


def report_tests(module: Any) -> None:
    """Django opens and ends the test's transaction outside of unittest's own call."""
    hooks.wrap(module.SimpleTestCase, "__call__")(report)


def make_serial(module: Any) -> None:
    @hooks.wrap(module.DiscoverRunner, "__init__")
    def configure(original: Any, runner: Any, *args: Any, **kwargs: Any) -> None:
        original(runner, *args, **kwargs)
        # Nobody can answer the question whether to replace a test database.
        with hooks.fitting("django"):
            hooks.replace(runner, parallel=0, interactive=False)


def migrate_once(utils: Any) -> None:
    """The tool copies the test databases of the observed run, and starts each worker with that copy."""

    @hooks.wrap(utils, "setup_databases")
    def set_up(original: Any, *args: Any, **kwargs: Any) -> Any:
        from django.db import connections

        if run.settings.get("isMigrated"):
            with _skipping_migrations():
                return original(*args, **{**kwargs, "keepdb": True})
        created = original(*args, **kwargs)
        if created and not run.is_worker:
            # The copy restarts the stores.
            for connection in connections.all():
                connection.close()
                getattr(connection, "close_pool", lambda: None)()
            with timeouts.suspended():
                tool.tell("migrated")
        return created


@contextmanager
def _skipping_migrations() -> Iterator[None]:
    from django.core import management
    from django.db import connections

    original = management.call_command

    def call(name: Any, *args: Any, **options: Any) -> Any:
        is_done = name == "migrate" and connections[options.get("database", "default")].introspection.table_names()
        return None if is_done else original(name, *args, **options)

    management.call_command = call
    try:
        yield
    finally:
        management.call_command = original
