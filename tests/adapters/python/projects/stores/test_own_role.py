"""The tests clear all that their role owns, which the server's first superuser may not. With BUG=1, a vote is lost."""

import os
import subprocess

import psycopg
from flask import Flask

app = Flask(__name__)


def connect() -> psycopg.Connection:
    if "POLLS_URL" in os.environ:
        return psycopg.connect(os.environ["POLLS_URL"])
    return psycopg.connect(host="localhost", user=os.environ.get("PGUSER", "polls"), dbname="polls_test")


@app.post("/votes")
def vote() -> str:
    lock = "" if os.environ["BUG"] == "1" else "for update"
    with connect() as db:
        [(votes,)] = db.execute(f"select votes from polls {lock}")
        db.execute("update polls set votes = %s", [votes + 1])
    return ""


def test_vote() -> None:
    with connect() as db:
        db.execute("drop owned by current_user")
        db.execute("create table polls (id int primary key, votes int); insert into polls values (1, 0)")

    assert app.test_client().post("/votes").status_code == 200


def test_psql_needs_no_role() -> None:
    subprocess.run(["psql", "--dbname=postgres", "--command=select 1"], check=True)
