import os

import httpx
import requests
from django.contrib.auth.models import User
from django.core.cache import cache
from django.core.mail import send_mail
from django.db import transaction
from django.db.models import F
from django.test import Client
from django.urls import path
from redis import Redis
from rest_framework.decorators import api_view
from rest_framework.response import Response
from rq import Queue

from . import outside
from .models import Card, Payment, Preferences

PRICES = f"http://127.0.0.1:{os.environ['DECOY_PORT']}/price"
queue = Queue(connection=Redis.from_url(os.environ["REDIS_URL"]), is_async=False)
urlpatterns = []


def post(*routes):
    return lambda view: urlpatterns.extend(path(route, api_view(["POST"])(view)) for route in routes)


@transaction.atomic
def charge(request, amount):
    card = (Card.objects.select_for_update() if "sound" in request.path else Card.objects).get()
    if card.balance < amount:
        return Response(status=409)
    card.balance -= amount
    card.save()
    return Response()


@post("sound/mocks", "buggy/mocks")
def with_mocks(request):
    return charge(request, outside.price() + outside.fee() + cache.get("tax", 0))


@post("sound/http")
def with_http_mocks(request):
    return charge(request, requests.get(PRICES).json() + httpx.get(PRICES).json())


@post("sound/system", "sound/class", "sound/deferred", "sound/inner")
def plain(request):
    return charge(request, 10)


@post("sound/outer")
def calls_itself(request):
    return Response(status=Client().post("/sound/inner").status_code)


@post("sound/broken")
def nothing(request):
    return Response()


@post("sound/login", "buggy/login")
@transaction.atomic
def reward(request):
    if not request.user.is_staff:
        return Response(status=403)
    user = User.objects.select_for_update().get() if "sound" in request.path else request.user
    if user.last_name == "rewarded":
        return Response(status=409)
    user.last_name = "rewarded"
    Payment.objects.create()
    user.save()
    return Response()


@post("sound/mail")
def remind_once(request):
    if Card.objects.filter(balance=10).update(balance=0):
        send_mail("Expired", "", "shop@example.com", ["buyer@example.com"])
    return Response()


@post("buggy/mail")
def remind(request):
    if Card.objects.get().balance == 10:
        Card.objects.update(balance=0)
        send_mail("Expired", "", "shop@example.com", ["buyer@example.com"])
    return Response()


@post("sound/jobs")
@transaction.atomic
def start_jobs(request):
    Payment.objects.create()
    for start in (
        outside.by_celery.delay,
        outside.by_huey,
        outside.by_django.enqueue,
        lambda: queue.enqueue(outside.refund),
    ):
        transaction.on_commit(start)
    return Response()


@post("v1/top-up", "v2/top-up")
def top_up(request):
    Card.objects.update(balance=Card.objects.get().balance + 10)
    return Response()


def load_preferences():
    return Preferences.objects.first() or Preferences.objects.create()


@post("first-use/credit")
def credit(request):
    load_preferences()
    Card.objects.update(balance=F("balance") + 1)
    return Response()


@post("first-use/pay")
def pay(request):
    load_preferences()
    Payment.objects.create()
    return Response()


@post("buggy/sign-up")
def sign_up(request):
    if User.objects.filter(username="buyer").exists():
        return Response(status=409)
    User.objects.create(username="buyer")
    return Response()
