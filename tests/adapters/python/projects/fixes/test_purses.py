from unittest import mock

import pytest
from purses import app, connect


@pytest.fixture
def client():
    with connect() as db:
        db.execute("drop table if exists purses, receipts; create table receipts (cents int)")
        db.execute("create table purses (id int primary key, cents int); insert into purses values (1, 100)")
    return app.test_client()


def test_show(client):
    assert client.get("/purse").json == {"cents": 100}


def test_withdraw(client):
    assert client.post("/withdrawals").status_code == 200


def test_pay_out(client):
    with mock.patch("purses.send_money"):
        assert client.post("/payouts").status_code == 200
