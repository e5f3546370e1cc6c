import cards
from tornado.testing import AsyncHTTPTestCase, gen_test
from tornado.web import Application, HTTPError, RequestHandler


class Spend(RequestHandler):
    async def post(self, id):
        assert self.request.remote_ip == "127.0.0.1"
        self.set_status(await cards.spend(int(id), int(self.get_argument("price"))))
        self.write({})


class Redeem(RequestHandler):
    async def post(self, id):
        if await cards.redeem(int(id), int(self.get_argument("price"))) == 409:
            raise HTTPError(409)
        # The response comes in chunks.
        await self.flush()
        self.write("redeemed")


class Cards(AsyncHTTPTestCase):
    def get_app(self):
        return Application([(r"/cards/(?P<id>\d+)/spend", Spend), (r"/cards/(?P<id>\d+)/redeem/?", Redeem)])

    def test_spend(self):
        id = cards.new_card()
        self.fetch(f"/cards/{id}/spend", method="POST", body="price=10")
        self.assertEqual(cards.balance_of(id), 0)

    @gen_test
    async def test_redeem(self):
        id = cards.new_card()
        await self.http_client.fetch(self.get_url(f"/cards/{id}/redeem"), method="POST", body="price=10")
        self.assertEqual(cards.balance_of(id), 0)
