"""Both routes write an order and its lines in one transaction. With BUG=1, `lenient` swallows the later errors."""

import os

import psycopg
from flask import Flask

app = Flask(__name__)


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"])


@app.post("/strict")
def strict():
    with connect() as db:
        db.execute("insert into orders default values")
        db.execute("insert into lines (cents) values (60)")
        db.execute("insert into parcels default values")
    return {}


@app.post("/lenient")
def lenient():
    has_order = False
    with connect() as db:
        try:
            db.execute("insert into orders default values")
            has_order = True
            db.execute("insert into parcels default values")
            db.execute("insert into lines (cents) values (70)")
        except psycopg.Error:
            if not has_order or os.environ.get("BUG") != "1":
                raise
    return {}


@app.post("/members/<name>")
def join(name):
    with connect() as db:
        if db.execute("select 1 from members where name = %s", [name]).fetchone():
            return {}, 409
        db.execute("insert into parcels default values")
        db.execute("insert into members (name) values (%s)", [name])
    return {}
