"""Pauses a test before one of its requests, while the tool runs cases against the application.

A test creates a card, and posts to `/spend`. The adapter announces that request. If the tool wants it, the adapter
commits the test's transaction, forks a snapshot, and blocks in the message `pause`. The tool now sends `/spend` many
times, in races and under faults. It then restores the stores and replies, and the test's own request goes on.
"""

import sys
from binascii import b2a_base64
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count

from .. import hooks, stores, tool, transactions
from ..forks import idle
from ..forks.snapshot import Snapshot
from ..tool import run, serving, timeouts
from ..tool.serving import Request, Response, Route, Sender
from . import functions_run

MOST_BODY_BYTES = 16 * 1024 * 1024
MOST_RESPONSE_BYTES = 64 * 1024

_contexts = count(1)
_senders: dict[str, Sender] = {}
hooks.after_test(_senders.clear)
# The context of the offered request, until its response is reported.
_open: list[int] = []


@contextmanager
def under_way() -> Iterator[bool]:
    """Surrounds a request of a client, and tells whether to offer it."""
    run.requests_under_way += 1
    is_offered = run.requests_under_way == 1 and not run.is_fork
    if is_offered:
        serving.of_test.set(serving.Served())
    try:
        yield is_offered
    finally:
        run.requests_under_way -= 1
        if is_offered:
            # A server answers an exception with 500.
            report(Response(500, [], b""))
            serving.of_test.set(None)


def report(response: Response) -> None:
    """Tells the outcome of the offered request, once. The body may be missing."""
    if _open:
        is_told = len(response.body) <= MOST_RESPONSE_BYTES and is_json(response.headers)
        served = serving.of_test.get()
        tool.tell(
            "response",
            context=_open.pop(),
            status=response.status,
            json=response.body.decode(errors="replace") if is_told else None,
            route=served and served.route,
            functions=functions_run.take(),
        )


def is_json(headers: list[tuple[str, str]]) -> bool:
    return any(name.lower() == "content-type" and "json" in value for name, value in headers)


def offer(request: Request, send: Sender, route: Route | None) -> None:
    if is_wanted(request, send, route):
        commit_and_hold(send)


def commit_and_hold(send: Sender) -> None:
    if transactions.commit_all():
        hold(send)
    else:
        tool.tell("decline", cause="transaction")


def is_wanted(request: Request, send: Sender, route: Route | None, may_be_stand_in: bool = False) -> bool:
    """`may_be_stand_in` tells that the tests may have made its server themselves, to stand for a provider."""
    context, pauses = announce(request, send, route, mayBeStandIn=may_be_stand_in)
    _open.append(context)
    return pauses


def announce(request: Request, send: Sender, route: Route | None, **facts: object) -> tuple[int, bool]:
    """Returns the context of the request, and whether its test has to pause."""
    context, body = next(_contexts), request.body
    _senders[str(context)] = send
    reply = tool.tell(
        "request",
        group=run.group if run.test is None else None,
        context=context,
        method=request.method,
        url=request.url,
        headers={name: value for name, value in request.headers.items() if name != "content-length"},
        body=None if body is None or len(body) > MOST_BODY_BYTES else b2a_base64(body, newline=False).decode(),
        route=route,
        hasOnlySqlite=stores.has_only_sqlite(),
        forks=True,
        **facts,
    )
    return context, bool(reply["pauses"])


def hold(send: Sender) -> None:
    with timeouts.suspended():
        try:
            snapshot = Snapshot(lambda context: _senders.get(context, send))
        except OSError:
            tool.tell("decline", cause="no-fork")
            return
        tool.before_exit.append(snapshot.end)
        try:
            ports = {"port": snapshot.port, "resetPort": snapshot.reset_port}
            # The locks of fakeredis lie in memory, and stand for those of a server.
            if "fakeredis" not in sys.modules:
                ports["secondPort"] = snapshot.second.port
            abilities = {"tellsIdle": not idle.has_other_threads(), "hasDjango": "django.test" in sys.modules}
            tool.tell("pause", **ports, **abilities, forks=True)
        finally:
            tool.before_exit.remove(snapshot.end)
            snapshot.end()
