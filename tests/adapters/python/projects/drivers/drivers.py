"""Each opens a pool or a client, with the address, password and TLS of a developer's own store."""

import os
from contextlib import asynccontextmanager, closing, contextmanager

import aiomysql
import asyncpg
import mysql.connector
import pg8000
import psycopg2.pool
import psycopg_pool
import pymysql
from sqlalchemy.ext.asyncio import create_async_engine

PORT = int(os.environ["DECOY_PORT"])
LOGIN = {"user": "owner", "password": "secret", "database": "shop"}
POSTGRES = f"postgresql://owner:secret@127.0.0.1:{PORT}/shop?sslmode=verify-full"


def execute(connection, statement):
    with closing(connection.cursor()) as cursor:
        cursor.execute(statement)
        result = cursor.fetchall()[0][0] if cursor.description else cursor.rowcount
    connection.commit()
    return result


@contextmanager
def psycopg2_pool():
    pool = psycopg2.pool.ThreadedConnectionPool(1, 9, POSTGRES)

    @contextmanager
    def connection():
        try:
            yield (own := pool.getconn())
        finally:
            pool.putconn(own)

    yield connection


@contextmanager
def psycopg3_pool():
    with psycopg_pool.ConnectionPool(POSTGRES, min_size=1) as pool:
        yield pool.connection


@contextmanager
def pg8000_at_usual_port():
    yield lambda: pg8000.connect(host=os.environ["DECOY_HOST"], **LOGIN)


@contextmanager
def pymysql_at_socket():
    yield lambda: pymysql.connect(unix_socket="absent.sock", ssl_verify_cert=True, **LOGIN)


@contextmanager
def mysql_connector():
    yield lambda: mysql.connector.connect(host="127.0.0.1", port=PORT, **LOGIN)


@asynccontextmanager
async def asyncpg_pool():
    async def run(statement):
        if statement.startswith("SELECT"):
            return await pool.fetchval(statement)
        return (await pool.execute(statement)).endswith(" 1")

    async with asyncpg.create_pool(POSTGRES, min_size=1) as pool:
        yield run


async def execute_async(connecting, statement):
    async with connecting as connection, connection.cursor() as cursor:
        await cursor.execute(statement)
        return (await cursor.fetchone())[0] if cursor.description else cursor.rowcount


@asynccontextmanager
async def psycopg3_async_pool():
    async with psycopg_pool.AsyncConnectionPool(POSTGRES, min_size=1, open=False) as pool:
        yield lambda statement: execute_async(pool.connection(), statement)


@asynccontextmanager
async def aiomysql_pool():
    async with aiomysql.create_pool(host="127.0.0.1", port=PORT, password="secret", db="shop", autocommit=True) as pool:
        yield lambda statement: execute_async(pool.acquire(), statement)


@asynccontextmanager
async def async_engine():
    async def run(statement):
        async with engine.begin() as connection:
            result = await connection.exec_driver_sql(statement)
            return result.scalar() if result.returns_rows else result.rowcount

    engine = create_async_engine(POSTGRES.replace("postgresql", "postgresql+psycopg"))
    yield run
    await engine.dispose()
