"""The application of three frameworks. Each function returns a status."""

import os

import psycopg

URL = os.environ["DATABASE_URL"]


def new_card():
    with psycopg.connect(URL) as db:
        db.execute("CREATE TABLE IF NOT EXISTS cards (id serial PRIMARY KEY, balance int NOT NULL DEFAULT 10)")
        return db.execute("INSERT INTO cards DEFAULT VALUES RETURNING id").fetchone()[0]


def balance_of(id):
    with psycopg.connect(URL) as db:
        return db.execute("SELECT balance FROM cards WHERE id = %s", [id]).fetchone()[0]


async def spend(id, price):
    async with await psycopg.AsyncConnection.connect(URL) as db:
        [balance] = await (await db.execute("SELECT balance FROM cards WHERE id = %s", [id])).fetchone()
        if balance < price:
            return 409
        await db.execute("UPDATE cards SET balance = %s WHERE id = %s", [balance - price, id])  # the unguarded write
    return 200


async def redeem(id, price):
    async with await psycopg.AsyncConnection.connect(URL) as db:
        statement = "UPDATE cards SET balance = balance - %(price)s WHERE id = %(id)s AND balance >= %(price)s"
        changed = await db.execute(statement, {"id": id, "price": price})
    return 200 if changed.rowcount else 409
