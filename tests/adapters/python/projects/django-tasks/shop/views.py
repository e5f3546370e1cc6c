"""A worker prints each ticket after its request. With BUG=1 the task makes two commits."""

import os
from contextlib import nullcontext

from django.db import transaction
from django.http import JsonResponse
from django.urls import path
from django_tasks import task

from .models import Printout, Ticket


@task
def print_ticket(ticket_id):
    with nullcontext() if os.environ.get("BUG") == "1" else transaction.atomic():
        if Ticket.objects.filter(id=ticket_id, is_printed=False).update(is_printed=True):
            Printout.objects.create(ticket_id=ticket_id)


def buy(_request):
    print_ticket.enqueue(Ticket.objects.create().id)
    return JsonResponse({}, status=201)


urlpatterns = [path("tickets", buy)]
