"""A theatre. Each entry has a race with BUG=1, and is its sound twin otherwise."""

import os
import subprocess

import psycopg
from celery import Celery
from flask import Flask

HAS_BUG = os.environ.get("BUG") == "1"
LOCK = "" if HAS_BUG else " for update"

app = Flask(__name__)
queue = Celery(broker="memory://")


def connect(autocommit=False):
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=autocommit)


def take_seat(db):
    (free,) = db.execute("select free from shows where id = 1" + LOCK).fetchone()
    if free == 0:
        return False
    # a second check
    db.execute("update shows set free = free - 1 where id = 1")
    return True


@app.post("/tickets")
def sell():
    with connect() as db:
        return "", 201 if take_seat(db) else 409


@app.post("/gifts")
def give():
    with connect() as db:
        if not take_seat(db):
            return "", 409
        db.execute("insert into guests (name) values ('a friend')")
    return "", 201


@app.post("/applause")
def applaud():
    """One atomic statement, so it has no race with or without BUG."""
    with connect(autocommit=True) as db:
        db.execute("update shows set claps = claps + 1 where id = 1")
    return "", 204


def invite_with(text):
    with connect(autocommit=True) as db:
        db.execute(text)
    return "", 204


WAIT_FOR_OTHERS = "" if HAS_BUG else "lock table guests;"
INVITE = f"""{WAIT_FOR_OTHERS}
    select set_config('theatre.critics', count(*)::text, true) from guests where name = 'critic';
    insert into guests (name) select 'critic' where current_setting('theatre.critics') = '0';"""


@app.post("/invitations/text")
def invite_in_one_text():
    return invite_with(INVITE)


@app.post("/invitations/transaction")
def invite_in_own_transaction():
    return invite_with(f"begin; {INVITE} commit;")


@app.post("/invitations/function")
def invite_by_function():
    return invite_with(f"{WAIT_FOR_OTHERS} select invite_once()")


@app.post("/invitations/procedure")
def invite_by_procedure():
    return invite_with("call invite()")


def print_ticket():
    """No request calls it, so the tool guesses that it is an entry. Cases may not start its program."""
    with connect() as db:
        take_seat(db)
    subprocess.run(["true"], check=True)


@queue.task
def add_chairs(count):
    with connect() as db:
        (free,) = db.execute("select free from shows where id = 1" + LOCK).fetchone()
        db.execute(
            "with grown as (update shows set free = %(free)s where id = 1 returning id)"
            " insert into shows (id, free) select 1, %(free)s where not exists (select 1 from grown)",
            {"free": free + count},
        )
