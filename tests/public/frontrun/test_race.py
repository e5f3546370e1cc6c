"""The race of examples/pytest in the terms of Frontrun, which needs a running database and injects no fault."""

import frontrun
from cards import app, connect


def one_card():
    with connect() as db:
        db.execute("create table if not exists cards (id serial primary key, cents int not null)")
        db.execute("truncate cards")
        db.execute("insert into cards values (1, 100)")
    return app.test_client


def spend(client):
    client().post("/cards/1/spend", json={"cents": 60})


def has_no_debt(_client):
    with connect() as db:
        return db.execute("select cents >= 0 from cards").fetchone()[0]


def test_race():
    frontrun.explore(setup=one_card, workers=spend, count=2, invariant=has_no_debt).assert_holds()
