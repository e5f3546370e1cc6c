"""Tests on SQLite need no extension of PostgreSQL, so their set-up may create none."""

from contextlib import nullcontext, suppress
from typing import Any

from .. import hooks

# The states of a missing type or operator class, and of a missing function or operator.
_MISSING = ("42704", "42883")
# The lookups and functions of Django use these, and no model shows it.
_OF_QUERIES = {"pg_trgm", "unaccent", "pgcrypto"}

swapped_aliases: set[str] = set()


def create_for_models(schema: Any) -> None:
    """The statement runs first, since a migration may create an extension in a way that fails if it exists."""

    @hooks.wrap(schema.DatabaseSchemaEditor, "execute")
    def execute(original: Any, editor: Any, /, *args: Any, **kwargs: Any) -> Any:
        from django.db import ProgrammingError, transaction

        database = editor.connection
        if database.alias not in swapped_aliases:
            return original(editor, *args, **kwargs)
        try:
            with transaction.atomic(database.alias) if database.in_atomic_block else nullcontext():
                return original(editor, *args, **kwargs)
        except ProgrammingError as error:
            cause = error.__cause__
            if getattr(cause, "sqlstate", getattr(cause, "pgcode", None)) not in _MISSING:
                raise
        _create(database, _known_to_django())
        return original(editor, *args, **kwargs)


def create_for_queries(creation: Any) -> None:
    @hooks.wrap(creation.DatabaseCreation, "create_test_db")
    def create_test_database(original: Any, creator: Any, /, *args: Any, **kwargs: Any) -> Any:
        name = original(creator, *args, **kwargs)
        if creator.connection.alias in swapped_aliases:
            _create(creator.connection, _OF_QUERIES)
        return name


def _known_to_django() -> set[str]:
    """Libraries such as pgvector add an operation of their own."""
    from django.contrib.postgres.operations import CreateExtension

    names = set()
    for operation in CreateExtension.__subclasses__():
        with suppress(TypeError, AttributeError):
            names.add(operation().name)
    return names


def _create(database: Any, names: set[str]) -> None:
    from django.contrib.postgres import signals

    with database.cursor() as cursor:
        cursor.execute("SELECT name FROM pg_available_extensions WHERE installed_version IS NULL")
        for name in sorted(names & {row[0] for row in cursor.fetchall()}):
            cursor.execute(f'CREATE EXTENSION IF NOT EXISTS "{name}"')
    # Django remembers that these types were missing.
    if "hstore" in names:
        with hooks.fitting("django"):
            signals.get_hstore_oids.cache_clear()
            signals.get_citext_oids.cache_clear()
            signals.register_type_handlers(database)
