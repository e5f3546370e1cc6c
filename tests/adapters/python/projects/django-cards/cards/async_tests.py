from django.test import TestCase

from .models import Card


class Cards(TestCase):
    async def use(self, verb):
        card = await Card.objects.acreate()
        await self.async_client.post(f"/cards/{card.id}/{verb}")
        self.assertEqual((await Card.objects.aget()).balance, 0)

    async def test_spend(self):
        await self.use("spend")

    async def test_redeem(self):
        await self.use("redeem")
