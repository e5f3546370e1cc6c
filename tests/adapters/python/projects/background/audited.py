"""`spend` has a race, and `redeem` is its sound twin. A background task stores an audit entry for each refusal."""

import asyncio
import os

from fastapi import FastAPI, HTTPException
from sqlalchemy import text
from sqlalchemy.engine import make_url
from sqlalchemy.ext.asyncio import create_async_engine

engine = create_async_engine(make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+asyncpg"))
app = FastAPI()


async def store_refusals(refusals, has_begun):
    while True:
        card = await refusals.get()
        async with engine.begin() as connection:
            await connection.execute(text("insert into audit (card) values (:card)"), {"card": card})
            has_begun.set()
            await connection.execute(text("select pg_sleep(0.3)"))


async def debit(id, lock):
    async with engine.begin() as connection:
        balance = await connection.scalar(text(f"select balance from cards where id = :id {lock}"), {"id": id})
        if balance is None:
            app.state.refusals.put_nowait(id)
        if not balance:
            raise HTTPException(409)
        await connection.execute(
            text("update cards set balance = :left where id = :id"), {"left": balance - 10, "id": id}
        )


@app.post("/spend/{id}")
async def spend(id: int):
    await debit(id, "")


@app.post("/redeem/{id}")
async def redeem(id: int):
    await debit(id, "for update")


def start():
    app.state.refusals, has_begun = asyncio.Queue(), asyncio.Event()
    return asyncio.create_task(store_refusals(app.state.refusals, has_begun)), has_begun
