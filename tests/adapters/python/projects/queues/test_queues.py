from contextlib import contextmanager

import errors
import locks
import pytest
import repeats
import rounds
import tasks
from queues import redis
from rq import Queue
from store import connect


@contextmanager
def wallet_in(table):
    with connect() as db:
        db.execute(f"create table if not exists {table} (id serial primary key, cents int)")
        db.execute(f"create table if not exists {table}_parts (id text primary key)")
        [wallet] = db.execute(f"insert into {table} (cents) values (0) returning id").fetchone()
    yield wallet
    with connect() as db:
        assert db.execute(f"select cents from {table} where id = %s", [wallet]).fetchone() == (10,)


def names_in(module, *prefixes):
    return [name for name in vars(module) if name.startswith(prefixes)]


def test_locks_celery():
    with wallet_in("shared") as wallet:
        locks.celery_retry.delay(wallet)


def test_locks_rq():
    with wallet_in("shared") as wallet:
        Queue(is_async=False, connection=redis).enqueue(locks.rq_retry, wallet)


@pytest.mark.parametrize("name", names_in(locks, "celery_", "huey_", "dramatiq_")[1:])
def test_locks(name):
    with wallet_in(name) as wallet:
        getattr(locks, name)(wallet)


def test_locks_rounds():
    with wallet_in("each_hour") as wallet:
        rounds.each_hour(wallet)


@pytest.mark.parametrize("name", names_in(repeats, "celery_", "rq_", "huey_", "dramatiq_"))
def test_repeats(name):
    with wallet_in(name) as wallet:
        getattr(repeats, name)(wallet)


@pytest.mark.parametrize("name", names_in(errors, "celery_", "dramatiq_"))
def test_errors(name):
    with wallet_in(name) as wallet:
        getattr(errors, name)(wallet)


@pytest.mark.parametrize("name", names_in(tasks, "in_"))
def test_names(name):
    with wallet_in(name) as wallet:
        getattr(tasks, name)(wallet)


def test_names_of_class():
    with wallet_in("interest") as wallet:
        tasks.Interest()(wallet)
