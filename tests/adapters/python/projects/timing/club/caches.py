"""With the bug, a read between the eviction and the commit caches the old list."""

from django.conf import settings
from django.core.cache import cache
from django.db import transaction
from django.http import HttpResponse, JsonResponse

from .models import Member


def names(_request):
    found = cache.get_or_set("names", lambda: list(Member.objects.order_by("name").values_list("name", flat=True)))
    return JsonResponse({"names": found})


@transaction.atomic
def add(_request):
    Member.objects.create(name="Ada")
    if settings.BUG:
        cache.delete("names")  # the early eviction
    else:
        transaction.on_commit(lambda: cache.delete("names"))
    return HttpResponse(status=201)


VIEWS = (names, add)
