from django.test import TestCase

from .models import Card


class Shop(TestCase):
    def post(self, route, card):
        Card.objects.create(pk=card, cents=100)
        self.assertEqual(self.client.post(f"/{route}").status_code, 200)

    def test_spend(self):
        self.post("spend", 1)

    def test_join(self):
        self.post("join", 2)

    def test_shortcut(self):
        self.post("shortcut", 3)

    def test_coroutine(self):
        self.post("coroutine", 4)

    def test_like(self):
        self.post("like", 5)

    def test_seat(self):
        self.post("seat", 6)
