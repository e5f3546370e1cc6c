from django.db import models


class Card(models.Model):
    balance = models.IntegerField(default=10)
