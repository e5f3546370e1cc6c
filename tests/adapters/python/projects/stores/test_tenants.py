"""Row security keeps tenants apart. No test creates the application's role. With BUG=1, a payment is lost."""

import os
from collections.abc import Iterator

import psycopg
import pytest
from flask import Flask

app = Flask(__name__)
SCHEMA = """drop table if exists budgets;
    create table budgets (tenant text primary key, cents int);
    insert into budgets values ('east', 100), ('west', 100);
    alter table budgets enable row level security;
    create policy own on budgets using (tenant = 'east')"""


@app.post("/payments")
def pay() -> str:
    lock = "" if os.environ["BUG"] == "1" else "for update"
    with psycopg.connect(os.environ["APP_URL"]) as db:
        [(cents,)] = db.execute(f"select cents from budgets {lock}")
        db.execute("update budgets set cents = %s", [cents - 10])
    return ""


@pytest.fixture
def owner() -> Iterator[psycopg.Connection]:
    if os.environ["FIRST"] == "application":
        psycopg.connect(os.environ["APP_URL"]).close()
    with psycopg.connect(os.environ["OWNER_URL"], autocommit=True) as db:
        db.execute(SCHEMA)
        yield db


def test_only_the_own_budget_pays(owner: psycopg.Connection) -> None:
    assert app.test_client().post("/payments").status_code == 200

    assert owner.execute("select cents from budgets order by tenant").fetchall() == [(90,), (100,)]
