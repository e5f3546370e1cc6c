from django.db import models


class Card(models.Model):
    parent = models.ForeignKey("self", models.CASCADE, null=True)
    cents = models.IntegerField()


class Like(models.Model):
    card = models.ForeignKey(Card, models.CASCADE)
    fan = models.IntegerField(db_column="fan_number")

    class Meta:
        constraints = (
            # index of shop_like
        )


class Seat(models.Model):
    pass
