from django.db import models


class Item(models.Model):
    stock = models.IntegerField()
    is_listed = models.BooleanField(default=True)

    def save(self, *args, **kwargs):
        self.stock = max(self.stock, 0)
        super().save(*args, **kwargs)


class Alert(models.Model):
    item = models.ForeignKey(Item, models.CASCADE)
