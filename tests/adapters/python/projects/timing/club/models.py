from django.db import models


class Member(models.Model):
    name = models.TextField()


class Badge(models.Model):
    text = models.TextField()


class Court(models.Model):
    free = models.IntegerField()


class Table(models.Model):
    free = models.IntegerField()
