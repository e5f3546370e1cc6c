import dramatiq
from dramatiq.brokers.redis import RedisBroker
from dramatiq.middleware import CurrentMessage, SkipMessage
from scenario import OPTIONS, URL, redis, throw, work

WORKER = "dramatiq on_dramatiq --processes 1 --threads 1"

# At this chance, each command looks for the messages of dead workers.
broker = RedisBroker(url=URL, maintenance_chance=1_000_000)
broker.add_middleware(CurrentMessage())
dramatiq.set_broker(broker)

SIGNALS = {
    "Retry": lambda: throw(dramatiq.Retry()),
    "RateLimitExceeded": lambda: throw(dramatiq.RateLimitExceeded("limit")),
    "SkipMessage": lambda: throw(SkipMessage()),
    "throws": lambda: throw(KeyError()),
}


@dramatiq.actor(min_backoff=1, max_backoff=1, throws=KeyError, **OPTIONS)
def task(is_marker):
    work(is_marker, {"CurrentMessage": CurrentMessage}, SIGNALS)


def send(is_marker):
    return task.send(is_marker).message_id


def holds_message():
    return redis.exists("dramatiq:default.msgs", "dramatiq:default.DQ.msgs")


def expire_claims():
    for worker in redis.zrange("dramatiq:__heartbeats__", 0, -1):
        redis.zadd("dramatiq:__heartbeats__", {worker: 1})
