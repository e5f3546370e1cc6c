"""One message, whose first delivery crashes, raises or gives a signal. Its worker and its sender read this file."""

import json
import os
import signal

from redis import Redis

URL = os.environ["REDIS_URL"]
_scenario = json.loads(os.environ["SCENARIO"])
QUEUE, OPTIONS, ACT, ID = (_scenario[key] for key in ("queue", "options", "act", "id"))

redis = Redis.from_url(URL, decode_responses=True)


def work(is_marker, names, signals):
    """`names` are those that the expression for the id may use. `signals` has a function for each, as it is written."""
    if is_marker:
        redis.incr("markers")
        return None
    if redis.rpush("deliveries", eval(ID, names)) > 1:
        return None
    return {"crash": crash, "raise": lambda: throw(OSError()), "return": lambda: None, **signals}[ACT]()


def crash():
    """Celery's option is for a child that dies alone. Each worker has its own group of processes."""
    if OPTIONS.get("retry_on_worker_lost"):
        os.kill(os.getpid(), signal.SIGKILL)
    os.killpg(os.getpgrp(), signal.SIGKILL)


def throw(error):
    raise error
