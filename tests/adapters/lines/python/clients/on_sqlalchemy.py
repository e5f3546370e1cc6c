from sqlalchemy import Column, Integer, NullPool, make_url
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import declarative_base

from .on_postgres import URL, create, read  # noqa: F401


class Counter(declarative_base()):
    __tablename__ = "counters"
    id = Column(Integer, primary_key=True)
    total = Column(Integer)


def adding_with(driver):
    engine = create_async_engine(make_url(URL).set(drivername=driver, query={}), poolclass=NullPool)

    async def add(key):
        async with AsyncSession(engine) as session:
            counter = await session.get(Counter, key)
            counter.total += 1
            await session.commit()  # the line

    return add


with_asyncpg = adding_with("postgresql+asyncpg")
with_psycopg = adding_with("postgresql+psycopg")
