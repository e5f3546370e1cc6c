from django.db import connections
from django.test import TestCase

from .models import Card


class Replica:
    """It sees the rows of the test, since it reads through the writer."""

    def __init__(self, writer):
        self.writer = writer

    def __getattr__(self, name):
        return getattr(self.writer, name)


class Cards(TestCase):
    def use(self, verb, alias, connection):
        self.addCleanup(connections.__setitem__, alias, connections[alias])
        connections[alias] = connection
        card = Card.objects.create()
        self.client.post(f"/cards/{card.id}/{verb}")
        self.assertEqual(Card.objects.get().balance, 0)

    def test_spend(self):
        self.use("spend", "replica", Replica(connections["default"]))

    def test_redeem(self):
        self.use("redeem", "twin", connections["default"])
