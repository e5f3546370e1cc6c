"""Races in plain SQL, without a transaction. Each route has a row of its own."""

import os

import psycopg
from flask import Flask, abort, g

app = Flask(__name__)
app.register_error_handler(psycopg.errors.UniqueViolation, lambda _: ("", 409))
app.register_error_handler(psycopg.errors.SerializationFailure, lambda _: ("", 409))
app.teardown_request(lambda _: g.db.close())


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


@app.before_request
def open_connection():
    g.db = connect()


def migrate(card):
    with connect() as db:
        db.execute('drop table if exists "Cards", owners, seats, likes')
        db.execute("create table owners (id int primary key); create table seats (id serial primary key)")
        db.execute('create table "Cards" (id int primary key, cents int, owner int)')
        db.execute('create table likes (id serial primary key, "cardId" int)')
        # index of likes
        db.execute('insert into "Cards" values (%s, 100)', [card])


def rest_of(row):
    return row[0] - 60 if row[0] >= 60 else abort(409)


def card_of(db, id):
    return db.execute('select cents, owner from "Cards" where id = %s', [id]).fetchone()


@app.get("/cards/<int:id>")
def show(id):
    return {"cents": card_of(g.db, id)[0]}


@app.post("/spend")
def spend():
    db = g.db
    card = db.execute('select cents from "Cards" where id = 1').fetchone()  # lock after: id = 1
    db.execute('update "Cards" set cents = %s where id = 1', [rest_of(card)])
    return ""


@app.post("/join")
def join():
    db = g.db
    card = db.execute('select cents from "Cards" c left join owners on true where c.id = 2')  # lock after: id = 2
    db.execute('update "Cards" set cents = %s where id = 2', [rest_of(card.fetchone())])
    return ""


@app.post("/getter")
def getter():
    db = g.db
    card = card_of(db, 3)  # lock where: id = 3
    db.execute('update "Cards" set cents = %s where id = 3', [rest_of(card)])
    return ""


@app.post("/like")
def like():
    if g.db.execute('select 1 from likes where "cardId" = %s', [4]).fetchone():
        abort(409)
    g.db.execute('insert into likes ("cardId") values (4)')
    return ""


@app.post("/seat")
def seat():
    db = g.db
    if db.execute("select count(*) from seats").fetchone()[0] > 0:
        abort(409)
    db.execute("insert into seats default values")
    return ""
