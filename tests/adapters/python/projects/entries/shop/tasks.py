import dramatiq
from celery import Celery
from django.db import connection
from django.tasks import task
from dramatiq.brokers.stub import StubBroker
from huey import MemoryHuey

from . import stock
from .models import Alert, Item

celery = Celery(set_as_current=False)
celery.conf.task_always_eager = True
huey = MemoryHuey(immediate=True)
broker = StubBroker()


@celery.task
def take_called(item_id):
    stock.take(item_id)


@celery.task(bind=True)
def take_delayed(_self, item_id):
    stock.take(item_id)


@huey.task()
def take_in_huey(item_id):
    stock.take(item_id)


@dramatiq.actor(broker=broker)
def take_in_dramatiq(item_id):
    stock.take(item_id)
    connection.close()


@task
def take_in_django(item_id):
    stock.take(item_id)


def take_in_rq(item_id):
    stock.take(item_id)


@celery.task(acks_late=True)
def alert(item_id):
    if stock.HAS_BUG or not Alert.objects.filter(item_id=item_id).exists():
        Alert.objects.create(item_id=item_id)


@celery.task
def count_items():
    return Item.objects.count()


@celery.task
def empty_all():
    for item_id in Item.objects.values_list("id", flat=True):
        Item.objects.filter(id=item_id).update(stock=0)
