"""Each test has a new container, whose init script makes the cards."""

from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from flask import Flask
from testcontainers.community.postgres import PostgresContainer

app = Flask(__name__)


@app.post("/spend", defaults={"card": 1, "lock": ""})
@app.post("/redeem", defaults={"card": 2, "lock": "for update"})
def pay(card: int, lock: str) -> tuple[str, int]:
    with psycopg.connect(app.config["URL"]) as db:
        [(cents,)] = db.execute(f"select cents from cards where id = %s {lock}", [card])
        db.execute("update cards set cents = %s where id = %s", [cents - 10, card])
    return "", 200


@pytest.fixture(autouse=True)
def database() -> Iterator[None]:
    container = PostgresContainer("postgres:15", driver=None)
    container.with_volume_mapping(Path("schema.sql").resolve(), "/docker-entrypoint-initdb.d/schema.sql")
    with container:
        app.config["URL"] = container.get_connection_url()
        yield
        assert container.exec(["psql", "-U", "test", "-Atc", "select sum(cents) from cards"]).output == b"200\n"


@pytest.mark.parametrize("way", ["spend", "redeem"])
def test_pay(way: str) -> None:
    app.test_client().post(f"/{way}")

    with psycopg.connect(app.config["URL"]) as db:
        assert db.execute("select sum(cents) from cards").fetchall() == [(190,)]
