"""Delivers a job that a request has queued in this fork, as a worker would: in another thread, on other connections."""

from collections.abc import Callable
from urllib.parse import unquote

from ..mocks import queued
from ..tool.serving import Response
from . import surroundings
from .offer import Entry, response_to_error
from .queues import celery, dramatiq, huey, rq

_ENTRY_MAKERS: dict[str, Callable[..., Entry | None]] = {
    "celery": celery.entry_of,
    "dramatiq": dramatiq.entry_of,
    "huey": huey.entry_of_queued,
    "rq": rq.entry_of_queued,
}


def send(name: str) -> Response:
    job = queued.jobs.get(unquote(name))
    entry = job and _ENTRY_MAKERS[job.queue](*job.parts)
    if job is None or not entry or entry.repeat is None:
        return Response(404, [], b"")
    try:
        with surroundings.entered(None, commits=False):
            entry.repeat(*job.args, **job.kwargs)
    except (Exception, SystemExit) as error:
        return response_to_error("task", error)
    return Response(200, [], b"")
