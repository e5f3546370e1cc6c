"""A plant nursery. With BUG=1 each route has one bug of locks, savepoints or connections. With BUG=0 it is sound."""

import os

from flask import Flask, request
from sqlalchemy import create_engine, make_url, text
from sqlalchemy.exc import DBAPIError

BUG = os.environ["BUG"] == "1"
SORTED = "id in (select id from plants where bed = :bed order by id for update)"
OF_BED = "bed = :bed" if BUG else SORTED

url = make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+psycopg")
engine = create_engine(url, pool_size=4, max_overflow=0)
reports = create_engine(url, pool_size=2, max_overflow=0)
app = Flask(__name__)


@app.post("/orders")
def order():
    """The free sample is optional. The bug also ignores an error of the release, which has aborted the transaction."""
    with engine.begin() as db:
        db.execute(text("insert into orders (plant) values ('fern')"))
        db.execute(text("savepoint sample"))
        try:
            db.execute(text("insert into samples (plant) values ('moss')"))
        except DBAPIError:
            db.execute(text("rollback to savepoint sample"))
        try:
            db.execute(text("release savepoint sample"))  # the ignored release
        except DBAPIError:
            if not BUG:
                raise
    return "", 201


@app.post("/deliveries")
def deliver():
    kinds = request.json["kinds"] if BUG else sorted(request.json["kinds"])
    upsert = """insert into stock select unnest(cast(:kinds as text[])), 1
        on conflict (kind) do update set pots = stock.pots + 1"""
    with engine.begin() as db:
        db.execute(text(upsert), {"kinds": kinds})  # the unsorted upsert
    return "", 201


@app.post("/beds/<int:bed>/water")
def water(bed):
    with engine.begin() as db:
        db.execute(text(f"update plants set water = water + 1 where {SORTED}"), {"bed": bed})
    return "", 204


@app.post("/beds/<int:bed>/feed")
def feed(bed):
    with engine.begin() as db:
        db.execute(text(f"update plants set food = food + 1 where {OF_BED}"), {"bed": bed})  # the unsorted update
    return "", 204


@app.post("/beds/<int:bed>/cover")
def cover(bed):
    with engine.begin() as db:
        db.execute(text(f"update plants set covered = true where {SORTED}"), {"bed": bed})
    return "", 204


@app.post("/beds/<int:bed>/uncover")
def uncover(bed):
    with engine.begin() as db:
        db.execute(text(f"update plants set covered = false where {OF_BED}"), {"bed": bed})  # the unsorted reset
    return "", 204


@app.post("/prunings")
def prune():
    """It names its rows, so it never meets a copy of one."""
    with engine.begin() as db:
        db.execute(text("update plants set food = food + 1 where id = any(:ids)"), request.json)
    return "", 204


@app.post("/beds/<int:bed>/visits")
def visit(bed):
    """The twin takes its second connection from another pool."""
    with engine.begin() as db:
        db.execute(text("insert into visits (bed) values (:bed)"), {"bed": bed})
        with (engine if BUG else reports).connect() as second:
            count = second.scalar(text("select count(*) from plants"))  # the second connection
    return {"plants": count}, 201
