"""One getter serves a withdrawal and a page, whose connection only reads. A mock stands for the provider of payouts."""

import os

import psycopg
from flask import Flask

app = Flask(__name__)


def connect(**options):
    return psycopg.connect(os.environ["DATABASE_URL"], **options)


def balance_of(db):
    return db.execute("select cents from purses where id = 1").fetchone()[0]


def send_money():
    raise NotImplementedError


@app.get("/purse")
def show():
    with connect(options="-c default_transaction_read_only=on") as db:
        return {"cents": balance_of(db)}


@app.post("/withdrawals")
def withdraw():
    with connect() as db:
        cents = balance_of(db)  # the caller
        if cents < 60:
            return "", 402
        db.execute("update purses set cents = %s where id = 1", [cents - 60])
        db.commit()
        db.execute("insert into receipts values (60)")
    return ""


@app.post("/payouts")
def pay_out():
    with connect(autocommit=True) as db:
        db.execute("update purses set cents = cents - 10")
        send_money()
        db.execute("insert into receipts values (10)")
    return ""
