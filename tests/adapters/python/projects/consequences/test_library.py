from unittest.mock import patch
from uuid import UUID

import library
import pytest

SCHEMA = """
drop schema public cascade;
create schema public;
create table readers (id serial primary key, name text unique);
create table books (id int primary key, title text, copies int, version int);
create table usage (client text primary key, n int);
create table loans (id serial primary key);
create table lent (book int primary key, loan int references loans);
create table fees (id int primary key, state text);
create table reminders (id int primary key, shelf text, sent bool);
create table wishes (book int primary key);
create table passes (id int primary key, used bool);
create table cards (id int primary key, code text unique);
create table sessions (id int primary key, verified bool);
insert into sessions values (1, false);
insert into books values (1, 'Emma', 5, 0);
insert into reminders values (1, 'novels', false), (2, 'novels', false), (3, 'novels', false);
insert into passes values (1, false);
insert into cards values (1, 'first');
"""


@pytest.fixture(autouse=True)
def schema():
    with library.connect() as db:
        db.execute(SCHEMA)


def post(path, **body):
    assert library.app.test_client().post(path, json=body).status_code < 400


def test_reader():
    post("/readers", name="Ann")


def test_graphql():
    post("/graphql", query="mutation ($name: String!) { register(name: $name) }", variables={"name": "Ann"})


def test_guess():
    library.take_copy()


def test_loan():
    post("/loans")


def test_fee():
    post("/fees")


def test_copies():
    library.add_copies.apply(args=[1, 2]).get()


def test_retitle():
    library.retitle.apply(args=[1, "Persuasion"]).get()


def test_reminder():
    library.send_reminder.apply(args=["novels"]).get()


def test_wish():
    post("/wishes")


def test_use():
    post("/passes/use")


def test_verify():
    post("/passes/verify")


def test_scan():
    post("/passes/scan")


def test_card_copy():
    with patch("uuid.uuid4", return_value=UUID(int=7)):
        post("/cards/copy")


def test_card_renewal():
    post("/cards/renew")
