"""A library whose bugs need two different actors. Without BUG each of them is repaired."""

import os
import secrets
from collections import Counter

import psycopg
from flask import Flask, abort, request

HAS_BUG = os.environ.get("BUG") == "1"
LOCK = "" if HAS_BUG else "for update"
app = Flask(__name__)
# A cache in the process, which no rewind of the stores reaches.
loans_of_reader = Counter()


def transaction():
    return psycopg.connect(os.environ["DATABASE_URL"])


def one(db, statement, *values):
    return db.execute(statement, values).fetchone() or abort(404)


@app.put("/books/<int:book>/title")
def retitle(book):
    with transaction() as db:
        [scans] = one(db, "select scans from books where id = %s", book)
        if HAS_BUG:
            db.execute("update books set title = %s, scans = %s where id = %s", [request.json["title"], scans, book])
        else:
            db.execute("update books set title = %s where id = %s", [request.json["title"], book])
    return {}


@app.post("/scans")
def scan():
    with transaction() as db:
        one(db, "update books set scans = scans + 1 where barcode = %s returning id", request.json["label"])
    return {}


@app.post("/carts/<int:cart>/close")
def close(cart):
    with transaction() as db:
        one(db, f"select id from carts where id = %s {LOCK}", cart)
        [count] = one(db, "select count(*) from picks where cart = %s", cart)
        db.execute("update carts set total = %s where id = %s", [count, cart])
    return {}


@app.post("/picks")
def pick():
    with transaction() as db:
        [total] = one(db, f"select total from carts where id = %s {LOCK}", request.json["into"])
        if total is not None:
            abort(409)
        db.execute("insert into picks (cart) values (%s)", [request.json["into"]])
    return {}


@app.post("/readers")
def register():
    with transaction() as db:
        added = db.execute(
            "insert into readers (mail, secret) values (%s, md5(%s)) on conflict do nothing",
            [request.json["mail"], request.json["password"]],
        )
    return {}, 201 if added.rowcount else 409


@app.post("/sessions")
def log_in():
    token = secrets.token_hex(16)
    with transaction() as db:
        query = "select id from readers where mail = %s and secret = md5(%s)"
        [reader] = one(db, query, request.json["mail"], request.json["password"])
        db.execute("insert into sessions values (md5(%s), %s)", [token, reader])
    return {"token": token}


def last_seat(db, talk, guest):
    [seats] = one(db, f"select seats from talks where id = %s {LOCK}", talk)
    [taken] = one(db, "select count(*) from guests where talk = %s", talk)
    if taken < seats:
        db.execute("insert into guests values (%s, %s) on conflict do nothing", [talk, guest])
    return "", 303, {"Location": "/talks"}


@app.post("/talks/<int:talk>/attend")
def attend(talk):
    with transaction() as db:
        [reader] = one(db, "select reader from sessions where digest = md5(%s)", request.authorization.token)
        return last_seat(db, talk, f"reader {reader}")


@app.post("/talks/<int:talk>/staff")
def attend_as_staff(talk):
    with transaction() as db:
        return last_seat(db, talk, request.headers["X-Staff"])


@app.post("/talks/<int:talk>/branch")
def attend_as_branch(talk):
    with transaction() as db:
        [town] = one(db, "select town from branches where key = %s", request.headers["X-Key"])
        return last_seat(db, talk, town)


@app.post("/rooms/<int:room>/shelves")
def add_shelf(room):
    if request.json["kind"] != "open":
        abort(400)
    with transaction() as db:
        one(db, f"select id from rooms where id = %s {LOCK}", room)
        [last] = one(db, "select coalesce(max(place), 0) from shelves where room = %s", room)
        added = db.execute(
            "insert into shelves (room, name, kind, place) values (%s, %s, %s, %s) on conflict do nothing",
            [room, request.json["name"], request.json["kind"], last + 1],
        )
    return {}, 201 if added.rowcount else 409


@app.post("/readers/<int:reader>/loans")
def lend(reader):
    with transaction() as db:
        one(db, f"select id from readers where id = %s {LOCK}", reader)
        [count] = one(db, "select count(*) from loans where reader = %s", reader)
        if count >= 2 or loans_of_reader[reader] >= 2:
            abort(403)
        db.execute("insert into loans (reader) values (%s)", [reader])
    loans_of_reader[reader] += 1
    return {}, 201


@app.post("/passes/<code>/renew")
def renew(code):
    """A pass that was renewed gives its successor, until that is renewed too."""
    with transaction() as db:
        [old, is_used] = one(db, "select id, is_used from passes where code = %s for update", code)
        if is_used:
            [successor] = one(db, "select id from passes where follows = %s and not is_used", old)
            row = db.execute("select code from passes where id = %s and not is_used", [successor]).fetchone()
            return {"code": (row if HAS_BUG else row or abort(404))[0]}
        db.execute("update passes set is_used = true where id = %s", [old])
        db.execute("insert into passes (code, follows) values (%s, %s)", [f"{code}x", old])
    return {"code": f"{code}x"}


def touch(db, table, row):
    one(db, f"update {table} set uses = uses + 1 where id = %s returning id", row)


@app.post("/desks/<int:desk>/lamps/<int:lamp>/attach")
def attach(desk, lamp):
    with transaction() as db:
        touch(db, "desks", desk)
        touch(db, "lamps", lamp)
    return {}


@app.post("/lamps/<int:lamp>/detach")
def detach(lamp):
    with transaction() as db:
        [desk] = one(db, "select desk from lamps where id = %s", lamp)
        rows = [("lamps", lamp), ("desks", desk)]
        for table, row in rows if HAS_BUG else reversed(rows):
            touch(db, table, row)
    return {}


def scan_each(db, books):
    for [book] in books:
        db.execute("update books set scans = scans + 1 where id = %s", [book])


@app.post("/lists/<int:name>/by-query")
def scan_by_query(name):
    with transaction() as db:
        order = "place" if HAS_BUG else "book"
        scan_each(db, db.execute(f"select book from listings where list = %s order by {order}", [name]).fetchall())
    return {}


@app.post("/lists/<int:name>/by-code")
def scan_by_code(name):
    with transaction() as db:
        scan_each(db, sorted(db.execute("select book from listings where list = %s", [name]).fetchall()))
    return {}
