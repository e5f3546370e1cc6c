from django.db import transaction
from django.http import JsonResponse
from django.urls import path
from rest_framework.response import Response
from rest_framework.views import APIView

from . import stock
from .models import Item


def order(_request, item_id):
    stock.take(item_id)
    return JsonResponse({})


class Purchase(APIView):
    def post(self, request):
        stock.take(request.data["item"])
        return Response({})


@transaction.atomic
def reserve(_request, item_id):
    Item.objects.select_for_update().get(id=item_id)
    stock.take_unlocked(item_id)
    return JsonResponse({})


def hide(_request, item_id):
    """With the bug it writes the stock back that it has read."""
    item = Item.objects.get(id=item_id)
    item.is_listed = False
    item.save(update_fields=None if stock.HAS_BUG else ["is_listed"])
    return JsonResponse({})


urlpatterns = [
    path("items/<int:item_id>/order", order),
    path("items/<int:item_id>/reserve", reserve),
    path("items/<int:item_id>/hide", hide),
    path("purchases", Purchase.as_view()),
]
