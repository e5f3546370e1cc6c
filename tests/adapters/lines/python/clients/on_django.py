from urllib.parse import urlsplit

import django
from asgiref.sync import async_to_sync
from django.conf import settings
from django.db import connections, models

from .on_postgres import URL, create, read  # noqa: F401

url = urlsplit(URL)
address = {"HOST": url.hostname, "PORT": url.port, "USER": url.username, "NAME": url.path[1:]}
settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", **address}})
django.setup()


class Counter(models.Model):
    total = models.IntegerField()

    class Meta:
        app_label = db_table = "counters"


async def add(key):
    counter = await Counter.objects.aget(id=key)
    counter.total += 1
    await counter.asave()  # the line


def async_view(key):
    try:
        async_to_sync(add)(key)
    finally:
        connections.close_all()
