"""Races through Django. Each view has a row of its own."""

from asgiref.sync import sync_to_async  # noqa: F401
from django.core.exceptions import PermissionDenied
from django.db import IntegrityError, OperationalError, connection, transaction  # noqa: F401
from django.http import HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import path

from .models import Card, Like, Seat


def refuse_if(condition):
    if condition:
        raise PermissionDenied


def rest_of(card):
    refuse_if(card.cents < 60)
    return card.cents - 60


def spend(request):
    card = Card.objects.get(pk=1)  # lock after: Card.objects
    card.cents = rest_of(card)
    card.save()
    return HttpResponse()


@transaction.atomic
def join(request):
    card = Card.objects.select_related("parent").get(pk=2)  # lock after: Card.objects
    card.cents = rest_of(card)
    card.save()
    return HttpResponse()


def shortcut(request):
    card = get_object_or_404(Card, id=3)  # lock where: id=3
    card.cents = rest_of(card)
    card.save()
    return HttpResponse()


async def coroutine(request):
    card = await Card.objects.aget(pk=4)  # lock after: Card.objects
    card.cents = rest_of(card)
    await card.asave()
    return HttpResponse()


def like(request):
    try:
        refuse_if(Like.objects.filter(card=5, fan=1).exists())
        Like.objects.create(card_id=5, fan=1)
    except IntegrityError:
        return HttpResponse(status=403)
    return HttpResponse()


def seat(request):
    try:
        refuse_if(Seat.objects.count() > 0)
        Seat.objects.create()
    except OperationalError:
        return HttpResponse(status=403)
    return HttpResponse()


urlpatterns = [path(view.__name__, view) for view in (spend, join, shortcut, coroutine, like, seat)]
