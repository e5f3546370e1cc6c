"""Each view reads its own write. With the bug, it trusts the replica to have it."""

from django.conf import settings
from django.http import JsonResponse

from .models import Member


def counted(_request):
    Member.objects.create(name="Ada")
    return JsonResponse({"members": Member.objects.using("replica" if settings.BUG else "default").count()})


def fetched(_request):
    member = Member.objects.create(name="Ada")
    try:
        found = Member.objects.using("replica").get(pk=member.pk)
    except Member.DoesNotExist:
        if settings.BUG:
            raise
        found = Member.objects.get(pk=member.pk)
    return JsonResponse({"name": found.name})


def polled(_request):
    member = Member.objects.create(name="Ada")
    tries = range(1 if settings.BUG else 100)
    is_copied = any(Member.objects.using("replica").filter(pk=member.pk).exists() for _ in tries)
    return JsonResponse({"isCopied": is_copied})


def audited(_request):
    """This alias is a second connection to the primary."""
    Member.objects.create(name="Ada")
    return JsonResponse({"members": Member.objects.using("audit").count()})


VIEWS = (counted, fetched, polled, audited)
