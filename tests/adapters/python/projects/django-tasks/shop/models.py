from django.db import models


class Ticket(models.Model):
    is_printed = models.BooleanField(default=False)


class Printout(models.Model):
    ticket = models.ForeignKey(Ticket, models.CASCADE)
