from django.core.management import BaseCommand
from shop import stock
from shop.models import Item


class Command(BaseCommand):
    def handle(self, *_args, **_options):
        for item in Item.objects.filter(stock=0):
            self.unlist(item)

    def unlist(self, item):
        stock.unlist(item.id)
