"""Each task needs another delivery after a fault. With BUG=1 its queue gives it none."""

import dramatiq
import psycopg
from celery.exceptions import Ignore, Reject
from dramatiq.middleware import SkipMessage
from queues import broker, celery
from store import HAS_BUG, close_in_two_commits, set_ten


@celery.task(acks_late=True, autoretry_for=() if HAS_BUG else (psycopg.Error,))
def celery_acknowledged(wallet):
    close_in_two_commits("celery_acknowledged", wallet)


@celery.task(acks_late=not HAS_BUG, autoretry_for=(psycopg.Error,))
def celery_killed(wallet):
    close_in_two_commits("celery_killed", wallet)


@celery.task(acks_late=True)
def celery_ignore(wallet):
    try:
        set_ten("celery_ignore", wallet)
    except psycopg.Error as error:
        raise (Ignore() if HAS_BUG else Reject(error, requeue=True)) from error


@celery.task(acks_late=not HAS_BUG)
def celery_early_reject(wallet):
    try:
        set_ten("celery_early_reject", wallet)
    except psycopg.Error as error:
        raise Reject(error, requeue=True) from error


@dramatiq.actor(broker=broker, max_retries=0 if HAS_BUG else 3)
def dramatiq_limit(wallet):
    close_in_two_commits("dramatiq_limit", wallet)


@dramatiq.actor(broker=broker, throws=psycopg.Error if HAS_BUG else KeyError)
def dramatiq_throws(wallet):
    close_in_two_commits("dramatiq_throws", wallet)


@dramatiq.actor(broker=broker)
def dramatiq_skip(wallet):
    try:
        set_ten("dramatiq_skip", wallet)
    except psycopg.Error as error:
        raise (SkipMessage() if HAS_BUG else dramatiq.Retry()) from error
