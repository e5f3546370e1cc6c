import pytest
from nursery import app, engine

SCHEMA = """
drop table if exists orders, samples, stock, plants, visits;
create table orders (id serial primary key, plant text);
create table samples (id serial primary key, plant text);
create table stock (kind text primary key, pots int);
create table visits (id serial primary key, bed int);
create table plants (
    id int generated always as identity primary key, bed int, label varchar(8), water int, food int,
    covered boolean default false, unique (bed, label)
);
insert into plants (bed, label, water, food) values (4, 'fern', 0, 0);
"""


@pytest.fixture
def client():
    with engine.begin() as db:
        db.exec_driver_sql(SCHEMA)
    return app.test_client()


def test_order(client):
    assert client.post("/orders").status_code == 201


def test_first_delivery(client):
    assert client.post("/deliveries", json={"kinds": ["moss", "fern"]}).status_code == 201


def test_later_delivery(client):
    with engine.begin() as db:
        db.exec_driver_sql("insert into stock values ('fern', 3), ('ivy', 1), ('moss', 2)")
    assert client.post("/deliveries", json={"kinds": ["moss", "fern", "ivy"]}).status_code == 201


def test_keyless_delivery(client):
    with engine.begin() as db:
        db.exec_driver_sql("alter table stock drop constraint stock_pkey, add unique (kind)")
    test_later_delivery(client)


def test_water(client):
    assert client.post("/beds/4/water").status_code == 204


def test_feed(client):
    assert client.post("/beds/4/feed").status_code == 204


def test_cover(client):
    assert client.post("/beds/4/cover").status_code == 204


def test_uncover(client):
    with engine.begin() as db:
        db.exec_driver_sql("update plants set covered = true")
    assert client.post("/beds/4/uncover").status_code == 204


def test_prune(client):
    assert client.post("/prunings", json={"ids": [1]}).status_code == 204


def test_visit(client):
    assert client.post("/beds/4/visits").status_code == 201
