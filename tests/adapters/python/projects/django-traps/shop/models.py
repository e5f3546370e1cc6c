from django.db import models


class Card(models.Model):
    balance = models.IntegerField(default=10)


class Payment(models.Model):
    card = models.ForeignKey(Card, models.CASCADE, null=True)


class Preferences(models.Model):
    theme = models.TextField(default="light")
