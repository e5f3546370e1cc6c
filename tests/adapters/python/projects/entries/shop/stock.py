"""With BUG=1 nothing locks an item, and no transaction joins two writes."""

import os
from contextlib import nullcontext

from django.db import transaction
from django.db.models import F

from .models import Alert, Item

HAS_BUG = os.environ.get("BUG") == "1"


class SoldOutError(Exception):
    pass


def atomic():
    return nullcontext() if HAS_BUG else transaction.atomic()


def items():
    return Item.objects if HAS_BUG else Item.objects.select_for_update()


def add_item(stock):
    return Item.objects.create(stock=stock)


def take(item_id):
    with atomic():
        item = items().get(id=item_id)
        item.stock -= 1
        item.save()


def give_back(item_id: int) -> OnlyForCheckers:  # noqa: F821
    """Has the same statements as `take`, which requests run. Nothing may evaluate its annotations."""
    with atomic():
        item = items().get(id=item_id)
        item.stock += 1
        item.save()


def take_unlocked(item_id):
    """Its only caller holds the lock."""
    item = Item.objects.get(id=item_id)
    item.stock -= 1
    item.save()


def take_or_refuse(item):
    """The loser of a race raises an error on purpose."""
    if not Item.objects.filter(id=item.id, stock=item.stock).update(stock=item.stock - 1):
        raise SoldOutError


async def take_async(item_id):
    item = await Item.objects.aget(id=item_id)
    stock = item.stock - 1 if HAS_BUG else F("stock") - 1
    await Item.objects.filter(id=item_id).aupdate(stock=stock)


def unlist(item_id):
    with atomic():
        if Item.objects.filter(id=item_id, is_listed=True).update(is_listed=False):
            Alert.objects.create(item_id=item_id)
