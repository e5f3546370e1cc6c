from celery import Celery
from django.tasks import task
from huey import MemoryHuey

from .models import Card

celery = Celery(task_always_eager=True, broker="memory://")
huey = MemoryHuey(immediate=True)


def price():
    raise NotImplementedError("The tests replace this.")


def fee():
    raise NotImplementedError("The tests replace this.")


def refund():
    """A lost update, if it ran as a part of the request."""
    Card.objects.update(balance=Card.objects.get().balance + 1)


@celery.task
def by_celery():
    refund()


@huey.task()
def by_huey():
    refund()


@task
def by_django():
    refund()
