from django.test import TestCase

from .models import Card


class OwnRow(TestCase):
    def test_spend(self):
        card = Card.objects.create()
        with self.assertNumQueries(2):
            self.client.post(f"/cards/{card.id}/spend")
        self.assertEqual(Card.objects.get().balance, 0)


class RowOfClass(TestCase):
    @classmethod
    def setUpTestData(cls):
        cls.card = Card.objects.create()

    def test_redeem(self):
        self.client.post(f"/cards/{self.card.id}/redeem")
        self.assertEqual(Card.objects.get().balance, 0)
