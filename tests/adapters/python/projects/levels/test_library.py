import pytest
from fastapi.testclient import TestClient
from library import app, connect


@pytest.fixture
def client():
    with connect() as db:
        db.execute("drop schema public cascade; create schema public")
        for table in ("books", "shelves", "readers"):
            db.execute(f"create table {table} (id int primary key, name text); insert into {table} values (1, '')")
        db.execute("create table api_keys (id int primary key, seen timestamptz); insert into api_keys values (1)")
        db.execute("create table journal (id serial primary key, row_id int, fee int, at timestamptz default now())")
        db.execute("create table loans (book_id int primary key)")
        db.execute("create table returns (book_id int); create table reminders (book_id int)")
    return TestClient(app)


def test_list(client):
    assert client.get("/books").status_code == 200


@pytest.mark.parametrize("table", ["books", "shelves", "readers"])
def test_rename(client, table):
    assert client.put(f"/{table}/1").status_code == 200


def test_lend(client):
    assert client.post("/loans").status_code == 200


def test_take_back(client):
    assert client.post("/returns").status_code == 200


def test_honour(client):
    assert client.post("/readers/1/titles").status_code == 200


def test_scrap(client):
    assert client.put("/shelves/1/label").status_code == 200
    assert client.delete("/shelves/1").status_code == 200
