"""Names that differ only in case are one member. With BUG=1, the check for that is no index."""

import os

import psycopg
from flask import Flask, request

app = Flask(__name__)
ADD = """insert into members select %(name)s where not exists (select from members where lower(name) = lower(%(name)s))
    on conflict do nothing"""


def connect() -> psycopg.Connection:
    return psycopg.connect(os.environ["DATABASE_URL"])


@app.post("/members")
def join() -> tuple[str, int]:
    with connect() as db:
        return "", 201 if db.execute(ADD, request.get_json()).rowcount else 409


def test_case_is_ignored() -> None:
    with connect() as db:
        db.execute("drop table if exists members; create table members (name text)")
        if os.environ["BUG"] == "0":
            db.execute("create unique index on members (lower(name))")

    statuses = [app.test_client().post("/members", json={"name": name}).status_code for name in ("Émile", "émile")]

    assert statuses == [201, 409]
