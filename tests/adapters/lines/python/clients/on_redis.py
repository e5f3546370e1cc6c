import os

import redis

store = redis.from_url(os.environ["STORE_URL"])


def create(key):
    store.set(f"counter:{key}", 0)


def read(key):
    return store.get(f"counter:{key}")


def add(key):
    store.set(f"counter:{key}", int(read(key)) + 1)  # the line
