import os
import time

import pytest
import theatre

SCHEMA = """
drop schema public cascade;
create schema public;
create table shows (id int primary key, free int, claps int default 0);
create table guests (id serial primary key, name text);
create procedure invite() language plpgsql as $$ begin
    if not exists (select from guests) then insert into guests (name) values ('critic'); end if;
end $$;
create function invite_once() returns void language plpgsql as $$ begin call invite(); end $$;
insert into shows values (1, 1);
"""


@pytest.fixture(autouse=True)
def schema():
    with theatre.connect() as db:
        db.execute(SCHEMA)


def post(path):
    return theatre.app.test_client().post(path).status_code


def test_applaud():
    assert post("/applause") == 204


def test_slow():
    """Stands for a suite that takes longer than --for allows."""
    time.sleep(float(os.environ.get("SLOW_SECONDS", "0")))


def test_sell():
    assert post("/tickets") == 201


def test_give():
    assert post("/gifts") == 201


@pytest.mark.parametrize("way", ["text", "transaction", "function", "procedure"])
def test_invite(way):
    assert post(f"/invitations/{way}") == 204


def test_print():
    theatre.print_ticket()


def test_chairs():
    theatre.add_chairs.apply(args=[2]).get()
