"""A tool for migrations in a few lines. With STRICT=1 it refuses a database that has tables."""

import os
import socket
from pathlib import Path

import pytest
from shop import connect

TABLES = ("orders ()", "parcels ()", "lines (cents int)", "members (name text)")


@pytest.fixture(scope="session", autouse=True)
def migrated():
    with connect() as db:
        db.execute(f"create table {'' if 'STRICT' in os.environ else 'if not exists'} migrations (name text)")
        db.commit()
        if db.execute("select from migrations").rowcount > 0:
            return
        print("MIGRATING")
        db.execute("select pg_sleep(%s)", [float(os.environ.get("MIGRATION_SECONDS", "0"))])
        for table in TABLES:
            db.execute(f"create table {table.replace('(', '(id serial primary key, ').replace(', )', ')')}")
        db.execute("insert into migrations values ('first')")


@pytest.fixture(autouse=True)
def cleaned():
    yield
    if "LEAKS" not in os.environ:
        with connect() as db:
            db.execute("truncate orders, lines, parcels, members")


@pytest.fixture(scope="session", autouse=True)
def greeted():
    """With HELPER, the set-up needs a program of the machine, unless an earlier run has left its answer."""
    answer = Path("answer.txt")
    if "HELPER" in os.environ and not answer.exists():
        socket.create_connection(("127.0.0.1", int(os.environ["HELPER"]))).close()
        answer.touch()
