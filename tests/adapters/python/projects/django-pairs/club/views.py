"""A boat has one berth. Without BUG each race is repaired."""

import os

from django.db import transaction
from django.db.models import F
from django.http import HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import path
from django.views.decorators.csrf import csrf_exempt
from rest_framework.decorators import api_view

from .models import Berth, Boat

HAS_BUG = os.environ.get("BUG") == "1"


@transaction.atomic
def board(request, code):
    boat = get_object_or_404(Boat if HAS_BUG else Boat.objects.select_for_update(), code=code)
    if not boat.berth_set.exists():
        Berth.objects.bulk_create([Berth(boat=boat, sailor=request.user)], ignore_conflicts=True)
    return HttpResponse()


@csrf_exempt
def sail(request, code):
    return HttpResponse(status=200 if Boat.objects.filter(code=code).update(trips=F("trips") + 1) else 404)


def service(boat):
    boat.refresh_from_db()
    boat.is_serviced = True
    boat.save(update_fields=None if HAS_BUG else ["is_serviced"])


urlpatterns = [
    path("boats/<uuid:code>/board", board),
    path("api/boats/<uuid:code>/board", api_view(["POST"])(board)),
    path("boats/<uuid:code>/sail", sail),
]
