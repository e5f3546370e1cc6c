"""A market whose bugs need other data than its tests have. Without BUG each of them is repaired."""

import os
import socket

import psycopg
from flask import Flask, abort, request

HAS_BUG = os.environ.get("BUG") == "1"
LOCK = "" if HAS_BUG else "for update"
ROLES = ["buyer", "seller"]
app = Flask(__name__)


def transaction():
    return psycopg.connect(os.environ["DATABASE_URL"])


def one(db, statement, *values):
    return db.execute(statement, values).fetchone() or abort(404)


def find_or_add(db, table, column, value, locks=not HAS_BUG):
    if locks:
        db.execute("select pg_advisory_xact_lock(hashtext(%s))", [str(value)])
    found = db.execute(f"select id from {table} where {column} = %s", [value]).fetchone()
    return (found or one(db, f"insert into {table} ({column}) values (%s) returning id", value))[0]


@app.post("/crates/<int:crate>/sales")
def sell(crate):
    with transaction() as db:
        [apples] = one(db, f"select apples from crates where id = %s {LOCK}", crate)
        if apples < 3:
            abort(409)
        db.execute("update crates set apples = apples - 3, sold = sold + 3 where id = %s", [crate])
    return {}


@app.post("/crates/<int:crate>/gifts")
def give(crate):
    with transaction() as db:
        [apples] = one(db, f"select apples from crates where id = %s {LOCK}", crate)
        if apples < 1:
            abort(409)
        db.execute("update crates set apples = %s where id = %s", [apples - 1, crate])
    return {}


@app.post("/coupons/<int:coupon>/uses")
def use(coupon):
    with transaction() as db:
        uses, most = one(db, f"select uses, max_uses from coupons where id = %s {LOCK}", coupon)
        if uses >= most:
            abort(409)
        db.execute("update coupons set uses = uses + 1 where id = %s", [coupon])
    return {}


@app.post("/halls/<int:hall>/stalls")
def rent(hall):
    with transaction() as db:
        [capacity] = one(db, f"select capacity from halls where id = %s {LOCK}", hall)
        if one(db, "select count(*) from stalls where hall = %s", hall)[0] >= capacity:
            abort(409)
        db.execute("insert into stalls (hall) values (%s)", [hall])
    return {}


@app.post("/streets/<int:street>/signs")
def put_up(street):
    text = request.json["text"]
    with transaction() as db:
        [is_unique] = one(db, f"select enforce_unique from streets where id = %s {LOCK}", street)
        if is_unique and db.execute("select from signs where street = %s and text = %s", [street, text]).rowcount:
            abort(409)
        db.execute("insert into signs (street, text) values (%s, %s)", [street, text])
    return {}


@app.post("/offers")
def offer():
    with transaction() as db:
        db.execute("insert into offers (farm) values (%s)", [find_or_add(db, "farms", "name", request.json["farm"])])
    return {}


@app.post("/members/<int:member>/picks")
def pick(member):
    with transaction() as db:
        db.execute("insert into picks (basket) values (%s)", [find_or_add(db, "baskets", "member", member)])
    return {}


@app.post("/webhooks/rent")
def receive():
    event = request.json
    newer = "" if HAS_BUG else "and as_of < %(created)s"
    with transaction() as db:
        if db.execute("insert into seen values (%(id)s) on conflict do nothing", event).rowcount:
            db.execute(
                f"update leases set state = %(state)s, as_of = %(created)s where code = %(lease)s {newer}", event
            )
    return {}


# The rest is sound with and without BUG, although other data would show a race or a crash.


@app.post("/grants")
def grant():
    """The migrations seed each of the roles."""
    if request.json["role"] not in ROLES:
        abort(400)
    with transaction() as db:
        role = find_or_add(db, "roles", "name", request.json["role"], locks=False)
        db.execute("insert into grants (role) values (%s)", [role])
    return {}


@app.post("/members/<int:member>/letters")
def write(member):
    """Each member gets a basket at the registration."""
    with transaction() as db:
        [basket] = db.execute("select id from baskets where member = %s", [member]).fetchone()
        db.execute("insert into letters (basket) values (%s)", [basket])
    return {}


@app.post("/streets/<int:street>/lamps")
def light(street):
    """No street with lamps has the flag."""
    with transaction() as db:
        assert not one(db, "select enforce_unique from streets where id = %s", street)[0]
        db.execute("insert into lamps (street) values (%s)", [street])
    return {}


@app.post("/visits")
def visit():
    """An unknown farm is fetched from a directory, which no test reaches."""
    with transaction() as db:
        known = db.execute("select id from farms where name = %s", [request.json["farm"]]).fetchone()
        if known is None:
            socket.create_connection(("directory.invalid", 80), timeout=1)
        db.execute("insert into offers (farm) values (%s)", known)
    return {}
