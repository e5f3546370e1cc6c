import pytest
import pytest_asyncio
from async_app import app
from httpx import ASGITransport, AsyncClient
from models import URL, Base, Card, get_own_card, get_session
from sqlalchemy import select
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine


@pytest_asyncio.fixture
async def session():
    engine = create_async_engine(URL)
    async with engine.begin() as connection:
        await connection.run_sync(Base.metadata.create_all)
    async with engine.connect() as connection:
        await connection.begin()
        async with AsyncSession(connection, join_transaction_mode="create_savepoint") as session:
            yield session
    await engine.dispose()


@pytest.mark.asyncio
@pytest.mark.parametrize("verb", ["spend", "redeem"])
async def test_card(session, verb):
    session.add(card := Card())
    await session.flush()
    app.dependency_overrides = {get_session: lambda: session, get_own_card: lambda: card}
    async with AsyncClient(transport=ASGITransport(app), base_url="http://cards") as client:
        await client.post(f"/cards/{card.id}/{verb}")
    assert (await session.scalars(select(Card.balance))).one() == 0
