"""A lending library. Each entry does damage with BUG=1, and is its sound twin otherwise."""

import os
import secrets
import urllib.request
import uuid

import psycopg
from celery import Celery
from flask import Flask, abort, redirect, request

HAS_BUG = os.environ.get("BUG") == "1"
LOCK = "" if HAS_BUG else " for update"

app = Flask(__name__)
queue = Celery(broker="memory://")


def connect(autocommit=False):
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=autocommit)


def register(name):
    """The unique index refuses the loser of a race. Only the twin catches that."""
    try:
        with connect() as db:
            if db.execute("select 1 from readers where name = %s", [name]).fetchone():
                return False
            db.execute("insert into readers (name) values (%s)", [name])
    except psycopg.errors.UniqueViolation:
        if HAS_BUG:
            raise
        return False
    return True


@app.post("/readers")
def add_reader():
    return "", 201 if register(request.json["name"]) else 409


@app.post("/graphql")
def graphql():
    """As GraphQL servers do, it answers a refusal and a crash with 200."""
    try:
        if register(request.json["variables"]["name"]):
            return {"data": {"register": True}}
        return {"data": None, "errors": [{"message": "This name is taken."}]}
    except psycopg.Error as error:
        return {"data": None, "errors": [{"message": str(error)}]}


def take_copy():
    """No request calls it, so the tool guesses that it is an entry."""
    with connect() as db:
        (copies,) = db.execute("select copies from books where id = 1" + LOCK).fetchone()
        db.execute("update books set copies = %s where id = 1", [copies - 1])


@app.post("/loans")
def lend():
    """Without a transaction, a refusal leaves a loan without its book. The count of attempts stays on purpose."""
    with connect(autocommit=True) as db:
        db.execute("insert into usage values ('desk', 1) on conflict (client) do update set n = usage.n + 1")
    with connect(autocommit=HAS_BUG) as db:
        (loan,) = db.execute("insert into loans default values returning id").fetchone()
        if not db.execute("insert into lent values (1, %s) on conflict do nothing", [loan]).rowcount:
            abort(409)
    return "", 201


@app.post("/fees")
def pay_fee():
    """The twin records the charge before it makes it."""
    with connect(autocommit=True) as db:
        if not HAS_BUG:
            db.execute("insert into fees values (1, 'pending') on conflict do nothing")
        headers = {"content-type": "application/json"}
        urllib.request.urlopen(urllib.request.Request("http://127.0.0.1:4010/charges", b'{"cents": 90}', headers))
        db.execute("insert into fees values (1, 'paid') on conflict (id) do update set state = 'paid'")
    return "", 201


@queue.task
def add_copies(book, count):
    """The condition keeps the other run's copies, but only the twin tries again."""
    while True:
        with connect() as db:
            copies, version = db.execute("select copies, version from books where id = %s", [book]).fetchone()
            update = "update books set copies = %s, version = version + 1 where id = %s and version = %s"
            if db.execute(update, [copies + count, book, version]).rowcount or HAS_BUG:
                return


@queue.task
def retitle(book, title):
    """It gives up after a conflict, which loses nothing, since the other run has set the same title."""
    with connect() as db:
        (version,) = db.execute("select version from books where id = %s", [book]).fetchone()
        update = "update books set title = %s, version = version + 1 where id = %s and version = %s"
        db.execute(update, [title, book, version])


@queue.task
def send_reminder(shelf):
    """It gives up after a conflict, and the next run finds the work that is left."""
    with connect() as db:
        row = db.execute("select id from reminders where shelf = %s and not sent order by id", [shelf]).fetchone()
        db.execute("update reminders set sent = true where id = %s and not sent", row)


@app.post("/wishes")
def wish():
    with connect(autocommit=True) as db:
        if db.execute("select 1 from wishes where book = 1").fetchone():
            return "<p>It is on your list.</p>"
        db.execute("insert into wishes values (1) on conflict do nothing")
    return redirect("/wishes")


@app.post("/passes/use")
def use_pass():
    """A pass is deleted, which is harmless until the response hands out a cookie for it."""
    with connect(autocommit=True) as db:
        db.execute("select 1 from passes where not used").fetchone() or abort(404)
        db.execute("delete from passes")
    response = redirect("/")
    if HAS_BUG:
        response.set_cookie("visitor", secrets.token_hex(16))
    else:
        response.delete_cookie("visitor")
    return response


@app.post("/passes/verify")
def verify_with_pass():
    """It only deletes the pass, but each success also verifies a session."""
    with connect() as db:
        db.execute("select 1 from passes" + LOCK).fetchone() or abort(403)
        db.execute("delete from passes")
        db.execute("update sessions set verified = true")
    return "", 204


@app.post("/passes/scan")
def scan_pass():
    with connect() as db:
        db.execute("select 1 from passes where not used" + LOCK).fetchone() or abort(409)
        db.execute("update passes set used = true")
    return "", 204


@app.post("/cards/copy")
def copy_card():
    with connect() as db:
        db.execute("select 1 from cards where id = 1 and code = 'first'").fetchone() or abort(403)
        db.execute("insert into cards values (2, %s) on conflict (id) do nothing", [str(uuid.uuid4())])
    return "", 201


@app.post("/cards/renew")
def renew_card():
    with connect() as db:
        db.execute("select 1 from cards where id = 1 for update")
        db.execute("update cards set code = %s where id = 1", [str(uuid.uuid4())])
    return "", 204
