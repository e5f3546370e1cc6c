import os
import threading

import psycopg2
from flask import Flask, request

app = Flask(__name__)
local = threading.local()


def query(sql, *values):
    if not hasattr(local, "db") or (local.db.closed and os.environ["FIXED"] == "1"):
        local.db = psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=2)
    with local.db, local.db.cursor() as cursor:
        cursor.execute(sql, values)
        return cursor.fetchone()


@app.post("/notes")
def create():
    return {"id": query("insert into notes (text) values (%s) returning id", request.json["text"])[0]}, 201


@app.get("/notes/<int:id>")
def show(id):
    row = query("select text from notes where id = %s", id)
    return {"text": row[0]} if row else ({}, 404)
