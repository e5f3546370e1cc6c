"""With the bug, only a lock in memory guards the last court."""

import threading
import time

from django.conf import settings
from django.core.cache import caches
from django.db import transaction
from django.http import HttpResponse

from .models import Court, Table

guard = threading.Lock()


@transaction.atomic
def book(places):
    place = places.get()
    if place.free < 1:
        return HttpResponse(status=409)
    place.free -= 1
    place.save()
    return HttpResponse()


def in_memory(_request):
    with guard:
        return book(Court.objects if settings.BUG else Court.objects.select_for_update())


def in_cache(_request):
    """Sound in production, where all processes share this cache."""
    while not caches["locks"].add("table", True):
        time.sleep(0.01)
    try:
        return book(Table.objects)
    finally:
        caches["locks"].delete("table")


VIEWS = (in_memory, in_cache)
