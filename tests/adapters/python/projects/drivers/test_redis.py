import asyncio
import os

import httpx
import pytest
import redis.asyncio
from fastapi import FastAPI, Response
from flask import Flask

pytestmark = pytest.mark.parametrize("verb", ["spend", "redeem"])


def test_sync(verb):
    app, store = Flask(__name__), redis.Redis(unix_socket_path="absent.sock", password="secret")
    total, id = f"sync_{verb}_total", f"sync_{verb}"

    @app.post(f"/redis_at_socket/<id>/{verb}")
    def use(id):
        if not (store.get(id) if verb == "spend" else store.delete(id)):
            return "", 409
        store.delete(id)
        store.incr(total)
        return ""

    store.mset({id: "voucher", total: 0})
    app.test_client().post(f"/redis_at_socket/{id}/{verb}")
    assert store.get(total) == b"1"


def test_async(verb):
    app, store = FastAPI(), redis.asyncio.from_url(f"rediss://owner:secret@127.0.0.1:{os.environ['DECOY_PORT']}")
    total, ids = f"async_{verb}_total", [f"first_{verb}", f"second_{verb}"]

    @app.post(f"/async_redis/{{id}}/{verb}")
    async def use(id: str):
        if not await (store.get(id) if verb == "spend" else store.delete(id)):
            return Response(status_code=409)
        await store.delete(id)
        await store.incr(total)
        return Response()

    async def main():
        await store.mset({**dict.fromkeys(ids, "voucher"), total: 0})
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://cards") as client:
            await asyncio.gather(*(client.post(f"/async_redis/{id}/{verb}") for id in ids))
        assert await store.get(total) == b"2"
        await store.connection_pool.disconnect()

    asyncio.run(main())
