from unittest import TestCase

from shop import app


class Orders(TestCase):
    def test_an_order_is_paid(self):
        client = app.test_client()
        order = client.post("/orders").json["id"]
        client.post(f"/orders/{order}/pay")
        self.assertTrue(client.get(f"/orders/{order}").json["paid"])
