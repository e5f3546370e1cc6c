import os

from django.core.management import call_command
from django.db import connection
from django.test import RequestFactory, TestCase, TransactionTestCase
from dramatiq import Worker
from redis import Redis
from rest_framework.test import APIRequestFactory
from rq import Queue

from . import stock, tasks, views
from .management.commands.unlist import Command
from .models import Alert, Item


class WithItem:
    def setUp(self):
        self.item = stock.add_item(5)

    def assert_stock(self, wanted):
        self.assertEqual(Item.objects.get(id=self.item.id).stock, wanted)


class Queues(WithItem, TestCase):
    def tearDown(self):
        self.assert_stock(4)

    def test_celery(self):
        tasks.take_called(self.item.id)
        self.assertEqual(tasks.count_items(), 1)

    def test_eager_celery(self):
        tasks.take_delayed.delay(self.item.id)

    def test_huey(self):
        tasks.take_in_huey(self.item.id)

    def test_django(self):
        tasks.take_in_django.enqueue(self.item.id)

    def test_rq(self):
        queue = Queue(is_async=False, connection=Redis.from_url(os.environ["REDIS_URL"]))
        queue.enqueue(tasks.take_in_rq, self.item.id)


class WorkerOfDramatiq(WithItem, TransactionTestCase):
    def test_message(self):
        worker = Worker(tasks.broker, worker_timeout=100)
        worker.start()
        tasks.take_in_dramatiq.send(self.item.id)
        tasks.broker.join("default")
        worker.stop()
        self.assert_stock(4)


class Views(WithItem, TestCase):
    def test_factory(self):
        views.order(RequestFactory().post(""), self.item.id)
        self.assert_stock(4)

    def test_factory_of_rest_framework(self):
        views.Purchase.as_view()(APIRequestFactory().post("", {"item": self.item.id}, format="json"))
        self.assert_stock(4)


class Functions(WithItem, TestCase):
    def test_guessed(self):
        item = stock.add_item(0)
        item.stock = 1
        item.save()
        stock.give_back(item.id)

    def test_refusal(self):
        stock.take_or_refuse(self.item)

    async def test_async(self):
        await stock.take_async(self.item.id)

    def test_inner(self):
        stock.take_unlocked(self.item.id)

    def test_request(self):
        self.client.post(f"/items/{self.item.id}/reserve")


class Commands(TestCase):
    def test_by_name(self):
        stock.add_item(0)
        call_command("unlist")
        # On SQLite in memory this does nothing.
        connection.close()
        self.assertEqual(Alert.objects.count(), 1)

    def test_method(self):
        Command().unlist(stock.add_item(0))
        self.assertEqual(Alert.objects.count(), 1)


class Redelivery(WithItem, TestCase):
    def test_alert(self):
        tasks.alert(self.item.id)


class Partners(WithItem, TestCase):
    def test_task(self):
        tasks.empty_all()

    def test_request(self):
        self.client.post(f"/items/{self.item.id}/hide")
