"""Each group of tasks has a table of its own, so that it meets no other."""

import os

import psycopg

HAS_BUG = os.environ.get("BUG") == "1"


def connect(**options):
    return psycopg.connect(os.environ["DATABASE_URL"], **options)


def add_ten(db, table, wallet):
    """Loses an update, unless its caller holds a lock."""
    [cents] = db.execute(f"select cents from {table} where id = %s", [wallet]).fetchone()
    db.execute(f"update {table} set cents = %s where id = %s", [cents + 10, wallet])


def add_ten_if_free(table, wallet):
    with connect() as db:
        is_free = HAS_BUG or db.execute("select pg_try_advisory_xact_lock(%s)", [wallet]).fetchone()[0]
        if is_free:
            add_ten(db, table, wallet)
        return is_free


def add_ten_in_turn(table, wallet):
    with connect() as db:
        if not HAS_BUG:
            db.execute("select pg_advisory_xact_lock(%s)", [wallet])
        add_ten(db, table, wallet)


def add_ten_once(table, wallet, message_id):
    """The bug forgets the messages that it has seen."""
    with connect() as db:
        if (
            HAS_BUG
            or db.execute(f"insert into {table}_parts values (%s) on conflict do nothing", [message_id]).rowcount
        ):
            db.execute(f"update {table} set cents = cents + 10 where id = %s", [wallet])


def set_ten(table, wallet):
    with connect() as db:
        db.execute(f"update {table} set cents = 10 where id = %s", [wallet])


def close_in_two_commits(table, wallet):
    """A second run finishes the work of a first one."""
    with connect(autocommit=True) as db:
        db.execute(f"update {table} set cents = 10 where id = %s", [wallet])
        db.execute(f"insert into {table}_parts values (%s) on conflict do nothing", [str(wallet)])
