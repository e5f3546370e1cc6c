"""shop.mjs on Flask, with Stripe's SDK for Python, which brings its own root certificates."""

import os
import time

import psycopg
import requests
import stripe
from flask import Flask

VARIANT = os.environ["VARIANT"]
stripe.api_key = "Kq7Wm2Zr9Xv4Lp8Tn3Bd6Hs"
stripe.api_base = "https://pay.test"
stripe.enable_telemetry = False
app = Flask(__name__)


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"])


def post(fields):
    response = requests.post("https://pay.test/v1/charges", data=fields, auth=(stripe.api_key, ""), timeout=20)
    response.raise_for_status()
    return response.json()


def charge(**fields):
    if VARIANT == "random-key":
        return stripe.Charge.create(**fields)
    if VARIANT == "no-key":
        try:
            return post(fields)
        except requests.RequestException:
            return post(fields)
    if VARIANT == "changing-parameter":
        fields["metadata"] = {"at": time.time_ns()}
    return stripe.Charge.create(**fields, idempotency_key=fields["description"])


@app.post("/orders")
def create():
    with connect() as db:
        return {"id": db.execute("insert into orders default values returning id").fetchone()[0]}


@app.get("/orders/<int:order>")
def show(order):
    with connect() as db:
        row = db.execute("select charge is not null from orders where id = %s", [order]).fetchone()
    return {"paid": row[0]} if row else ({}, 404)


@app.post("/orders/<int:order>/pay")
def pay(order):
    with connect() as db:
        if db.execute("select 1 from orders where id = %s and charge is null for update", [order]).fetchone():
            made = charge(amount=500, description=f"order-{order}")
            db.execute("update orders set charge = %s where id = %s", [made["id"], order])
    return {"paid": True}


with connect() as first:
    first.execute("create table if not exists orders (id serial primary key, charge text unique)")

if __name__ == "__main__":
    app.run("127.0.0.1", int(os.environ["PORT"]))
