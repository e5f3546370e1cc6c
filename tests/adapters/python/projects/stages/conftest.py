import os

import pytest
from tickets import app, connect


@pytest.fixture(scope="session")
def tables():
    if "UNMIGRATED" not in os.environ:
        with connect() as db:
            db.execute("create table events (id serial primary key, free int default 9); create table likes (id int)")


@pytest.fixture
def event(tables):
    with connect() as db:
        return db.execute("insert into events default values returning id").fetchone()[0]


@pytest.fixture
def post(event):
    def send(action):
        assert app.test_client().post(f"/events/{event}/{action}").status_code == 200

    return send
