"""Each view queues a job that prints a badge for its member. With the bug, a quick worker misses that member."""

import os
import subprocess
from functools import partial

import dramatiq
from celery import Celery
from django.conf import settings
from django.db import transaction
from django.http import HttpResponse
from dramatiq.brokers.stub import StubBroker
from huey import MemoryHuey
from redis import Redis
from rq import Queue

from .models import Badge, Member

celery = Celery("club", broker="memory://")
celery.conf.task_always_eager = True
huey = MemoryHuey()
dramatiq.set_broker(StubBroker())
queue = Queue(connection=Redis.from_url(os.environ["REDIS_URL"]))


def print_badge(member_id):
    Badge.objects.create(text=Member.objects.get(pk=member_id).name)


@celery.task
def by_celery(member_id):
    print_badge(member_id)


@huey.task()
def by_huey(member_id):
    print_badge(member_id)


@dramatiq.actor(max_retries=0)
def by_dramatiq(member_id):
    print_badge(member_id)


@celery.task(autoretry_for=() if settings.BUG else (Member.DoesNotExist,))
def with_retry(member_id):
    print_badge(member_id)


@celery.task
def with_lock(member_id):
    with transaction.atomic():
        members = Member.objects if settings.BUG else Member.objects.select_for_update()
        Badge.objects.create(text=members.get(pk=member_id).name)


@huey.task()
def with_program(member_id):
    print_badge(member_id)
    subprocess.run(["true"], check=True)


@transaction.atomic
def join(enqueue, is_early=settings.BUG):
    member = Member.objects.create(name="Ada")
    if is_early:
        enqueue(member.pk)  # the early job
    else:
        transaction.on_commit(lambda: enqueue(member.pk))
    return HttpResponse(status=201)


def on_celery(_request):
    return join(by_celery.delay)


def on_huey(_request):
    return join(by_huey)


def on_dramatiq(_request):
    return join(by_dramatiq.send)


def on_rq(_request):
    return join(partial(queue.enqueue, print_badge))


def retried(_request):
    return join(with_retry.delay, is_early=True)


@transaction.atomic
def locked(request):
    Member.objects.filter(pk=request.POST["member"]).update(name="Grace")
    with_lock.delay(request.POST["member"])
    return HttpResponse()


# The next three are sound, or cannot be judged, with the bug too.


def delayed(_request):
    return join(lambda member_id: by_celery.apply_async([member_id], countdown=60), is_early=True)


def patched(_request):
    return join(by_celery.delay, is_early=False)


def refused(_request):
    return join(with_program, is_early=True)


VIEWS = (on_celery, on_huey, on_dramatiq, on_rq, retried, locked, delayed, patched, refused)
