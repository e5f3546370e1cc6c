import uuid

from django.conf import settings
from django.db import models


class Boat(models.Model):
    code = models.UUIDField(default=uuid.uuid4)
    trips = models.IntegerField(default=0)
    is_serviced = models.BooleanField(default=False)


class Berth(models.Model):
    boat = models.ForeignKey(Boat, on_delete=models.CASCADE)
    sailor = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.CASCADE)

    class Meta:
        unique_together = ("boat", "sailor")
