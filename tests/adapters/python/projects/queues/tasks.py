"""Decorators hide each of these functions. With BUG=1 they lose an update."""

from queues import celery, huey
from store import add_ten_in_turn


class Job:
    def __init__(self, work):
        self.work = work

    def __call__(self, *args):
        return self.work(*args)


def without_wraps(function):
    def wrapper(*args):
        return function(*args)

    return wrapper


@Job
def in_object(wallet):
    add_ten_in_turn("in_object", wallet)


@celery.task
@without_wraps
def in_celery(wallet):
    add_ten_in_turn("in_celery", wallet)


@huey.task()
@without_wraps
def in_huey(wallet):
    add_ten_in_turn("in_huey", wallet)


@without_wraps
@without_wraps
def in_wrappers(wallet):
    add_ten_in_turn("in_wrappers", wallet)


class Interest:
    def __call__(self, wallet):
        add_ten_in_turn("interest", wallet)
