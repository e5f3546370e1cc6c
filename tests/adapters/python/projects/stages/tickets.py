"""Only `sell` has a race: it stores the number that it has read, less one."""

import os
import threading

import psycopg
from flask import Flask

app = Flask(__name__)
tenants = threading.local()


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"])


@app.post("/events/<int:id>/sell")
def sell(id):
    with connect() as db:
        [free] = db.execute("select free from events where id = %s", [id]).fetchone()
        db.execute("update events set free = %s where id = %s", [free - 1, id])
    return {}


@app.post("/events/<int:id>/like")
def like(id):
    with connect() as db:
        db.execute("insert into likes values (%s)", [id])
    return {}


@app.get("/events/<int:id>/grant")
@app.get("/events/<int:id>/return")
def give_back(id):
    with connect() as db:
        db.execute("update events set free = free + 1 where id = %s", [id])
    return {}


@app.post("/events/<int:id>/cancel")
def cancel(id):
    return {}, 400


@app.post("/graphql")
def graphql():
    try:
        event = tenants.event
    except AttributeError:
        return {"errors": [{"message": "internal error"}]}
    like(event)
    return {"data": {"like": True}}
