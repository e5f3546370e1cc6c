from celery import Celery
from store import add_ten_in_turn

# An eager task would never end.
celery = Celery(broker="memory://", set_as_current=False)


@celery.task
def each_hour(wallet):
    """Its copy is its next round, and no retry."""
    add_ten_in_turn("each_hour", wallet)
    each_hour.apply_async([wallet], countdown=3600)
