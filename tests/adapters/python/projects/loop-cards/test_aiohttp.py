import json

import cards
from aiohttp import ClientSession, ClientTimeout, web
from aiohttp.test_utils import AioHTTPTestCase, RawTestServer


async def spend(request):
    assert request.remote == "127.0.0.1"
    # The stream is there only once, so the adapter must not have used it up.
    price = json.loads(await request.content.read())["price"]
    return web.json_response({}, status=await cards.spend(int(request.match_info["id"]), price))


async def redeem(request):
    price = int((await request.post())["price"])
    if await cards.redeem(int(request.match_info["id"]), price) == 409:
        raise web.HTTPConflict
    return web.json_response({})


async def provide(request):
    return web.Response()


class Cards(AioHTTPTestCase):
    async def get_application(self):
        app, inner = web.Application(), web.Application()
        inner.add_routes([web.post(r"/{id:\d+}/spend", spend), web.post("/{id}/redeem", redeem)])
        app.add_subapp("/cards", inner)
        return app

    async def test_spend(self):
        id = cards.new_card()
        # The time of a pause must not count for this timeout.
        await self.client.post(f"/cards/{id}/spend", json={"price": 10}, timeout=ClientTimeout(5))
        self.assertEqual(cards.balance_of(id), 0)

    async def test_redeem(self):
        # A server without a test client stands for a provider, and gets no endpoint.
        async with RawTestServer(provide) as provider, ClientSession() as session:
            await session.post(provider.make_url("/charges"))
        id = cards.new_card()
        await self.client.post(f"/cards/{id}/redeem", data={"price": 10})
        self.assertEqual(cards.balance_of(id), 0)
