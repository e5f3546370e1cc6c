from django.db import connection, connections
from django.db.models import F
from django.http import HttpResponse
from django.urls import path

from .models import Card


def spend(request, id):
    assert connections["replica"].writer is connections["default"]
    card = Card.objects.using("replica").get(id=id, owner__unaccent="Zoe")
    assert card.notes == {}
    if card.balance < 10:
        return HttpResponse(status=409)
    Card.objects.filter(id=id).update(balance=card.balance - 10)  # the unguarded write
    return HttpResponse()


def redeem(request, id):
    assert connections["twin"].alias == connection.alias
    changed = Card.objects.filter(id=id, balance__gte=10).update(balance=F("balance") - 10)
    return HttpResponse(status=200 if changed else 409)


urlpatterns = [path("cards/<int:id>/spend", spend), path("cards/<int:id>/redeem", redeem)]
