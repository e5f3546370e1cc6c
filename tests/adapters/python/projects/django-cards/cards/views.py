from django.db.models import F
from django.http import HttpResponse
from django.urls import include, path, re_path

from .models import Card


def spend(request, id):
    card = Card.objects.get(id=id)
    if card.balance < 10:
        return HttpResponse(status=409)
    card.balance -= 10
    card.save()  # the unguarded write
    return HttpResponse()


def redeem(request, id):
    changed = Card.objects.filter(id=id, balance__gte=10).update(balance=F("balance") - 10)
    return HttpResponse(status=200 if changed else 409)


urlpatterns = [path("cards/", include([path("<int:id>/spend", spend), re_path(r"^(?P<id>(\d)+)/redeem/?$", redeem)]))]
