import os

from django.contrib.postgres.fields import HStoreField
from django.contrib.postgres.indexes import GinIndex
from django.db import models

HAS_EXTENSIONS = "MODELS_NEED_EXTENSIONS" in os.environ


class Card(models.Model):
    balance = models.IntegerField(default=10)
    owner = models.TextField(default="Zoë")
    notes = HStoreField(default=dict) if HAS_EXTENSIONS else models.JSONField(default=dict)

    class Meta:
        indexes = [GinIndex(name="by_owner", fields=["owner"], opclasses=["gin_trgm_ops"])] if HAS_EXTENSIONS else []
