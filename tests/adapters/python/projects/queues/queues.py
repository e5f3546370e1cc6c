import os

from celery import Celery
from dramatiq.brokers.stub import StubBroker
from dramatiq.middleware import CurrentMessage
from huey import MemoryHuey
from redis import Redis

celery = Celery(broker="memory://", set_as_current=False)
celery.conf.task_always_eager = True
huey = MemoryHuey(immediate=True)
broker = StubBroker()
broker.add_middleware(CurrentMessage())
redis = Redis.from_url(os.environ["REDIS_URL"])
