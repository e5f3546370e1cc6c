"""An endpoint asks for the proxies of the system, as each call of requests or httpx does on macOS."""

import _scproxy
import os

import psycopg
from flask import Flask

app = Flask(__name__)


@app.post("/visits")
def visit() -> dict[str, object]:
    proxies = {**_scproxy._get_proxies(), **_scproxy._get_proxy_settings()}
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute("update pages set visits = visits + 1")
    return proxies


def test_visit() -> None:
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute("drop table if exists pages; create table pages (id int primary key, visits int)")
        db.execute("insert into pages values (1, 0)")

    assert app.test_client().post("/visits").get_json() == {"exclude_simple": True}
