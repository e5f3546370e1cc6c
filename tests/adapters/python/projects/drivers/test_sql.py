import asyncio
from contextlib import asynccontextmanager

import drivers
import httpx
import pytest
import webtest
from flask import Flask
from starlette.applications import Starlette
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response
from starlette.routing import Mount, Route
from starlette.testclient import TestClient

pytestmark = pytest.mark.parametrize("verb", ["spend", "redeem"])

SET_UP = [
    "CREATE TABLE IF NOT EXISTS cards (id int PRIMARY KEY, balance int)",
    "DELETE FROM cards",
    "INSERT INTO cards VALUES (1, 10)",
]
READ = "SELECT balance FROM cards WHERE id = 1"
SPEND = "UPDATE cards SET balance = balance - 10 WHERE id = 1"
WRITES = {"spend": SPEND, "redeem": f"{SPEND} AND balance >= 10"}


def in_own_table(statement, driver, verb):
    """Endpoints with a common table would also race with each other."""
    return statement.replace("cards", f"{driver.__name__}_{verb}")


def over_httpx(app):
    return httpx.Client(transport=httpx.WSGITransport(app), base_url="http://cards")


@pytest.mark.parametrize(
    ("driver", "client"),
    [
        (drivers.psycopg2_pool, over_httpx),
        (drivers.psycopg3_pool, webtest.TestApp),
        (drivers.pg8000_at_usual_port, Flask.test_client),
        (drivers.pymysql_at_socket, Flask.test_client),
        (drivers.mysql_connector, Flask.test_client),
    ],
)
def test_sync(driver, client, verb):
    app = Flask(__name__)

    def run(statement):
        with connect() as connection:
            return drivers.execute(connection, in_own_table(statement, driver, verb))

    @app.post(f"/{driver.__name__}/<id>/{verb}")
    def use(id):
        return "", 200 if run(READ) >= 10 and run(WRITES[verb]) else 409

    with driver() as connect:
        for statement in SET_UP:
            run(statement)
        client(app).post(f"/{driver.__name__}/1/{verb}")
        assert run(READ) == 0


@pytest.mark.parametrize(
    "driver", [drivers.asyncpg_pool, drivers.psycopg3_async_pool, drivers.aiomysql_pool, drivers.async_engine]
)
def test_async(driver, verb):
    """The pool, the queue, its task and the idle thread all belong to the loop of the lifespan."""

    async def tell_prices(questions):
        while True:
            (await questions.get()).set_result(await run_in_threadpool(int, "10"))

    @asynccontextmanager
    async def lifespan(app):
        await run_in_threadpool(int)
        task = asyncio.create_task(tell_prices(questions := asyncio.Queue()))
        async with driver() as execute:

            def run(statement):
                return execute(in_own_table(statement, driver, verb))

            for statement in SET_UP:
                await run(statement)
            yield {"run": run, "questions": questions}
            assert await run(READ) == 0
        task.cancel()

    async def use(request):
        request.state.questions.put_nowait(price := asyncio.Future())
        is_spent = await request.state.run(READ) >= await price and await request.state.run(WRITES[verb])
        return Response(status_code=200 if is_spent else 409)

    routes = [Mount(f"/{driver.__name__}/{{id:int}}", routes=[Route(f"/{verb}", use, methods=["POST"])])]
    with TestClient(Starlette(routes=routes, lifespan=lifespan), backend_options={"use_uvloop": True}) as client:
        assert client.post(f"/{driver.__name__}/1/{verb}").status_code == 200
