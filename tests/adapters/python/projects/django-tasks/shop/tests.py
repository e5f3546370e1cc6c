from django.test import TestCase

from .models import Printout, Ticket
from .views import print_ticket


class Tickets(TestCase):
    def tearDown(self):
        self.assertEqual(Printout.objects.count(), 1)

    def test_request(self):
        self.client.post("/tickets")

    def test_task(self):
        print_ticket.enqueue(Ticket.objects.create().id)
