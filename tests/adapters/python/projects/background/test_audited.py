import pytest
from audited import app, engine, start
from httpx import ASGITransport, AsyncClient
from sqlalchemy import text


@pytest.mark.asyncio
@pytest.mark.parametrize("verb", ["spend", "redeem"])
async def test_card(verb):
    async with engine.begin() as connection:
        await connection.execute(text("create table if not exists cards (id serial primary key, balance int)"))
        await connection.execute(text("create table if not exists audit (id serial primary key, card int)"))
        card = await connection.scalar(text("insert into cards (balance) values (10) returning id"))
    task, has_begun = start()
    async with AsyncClient(transport=ASGITransport(app), base_url="http://cards") as client:
        assert (await client.post(f"/{verb}/0")).status_code == 409
        # The next request meets the task in the middle of its transaction.
        await has_begun.wait()
        assert (await client.post(f"/{verb}/{card}")).status_code == 200
    task.cancel()
    await engine.dispose()
