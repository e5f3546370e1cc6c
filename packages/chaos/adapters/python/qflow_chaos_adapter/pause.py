"""Offers each request of a test to the tool, and holds the test while the cases run."""

from binascii import b2a_base64
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count

from . import hooks, run, stores, timeouts, tool, transactions
from .forks.snapshot import Snapshot
from .serving import Request, Route, Sender

MOST_BODY_BYTES = 16 * 1024 * 1024

_contexts = count(1)
_senders: dict[str, Sender] = {}
hooks.after_test(_senders.clear)


@contextmanager
def under_way() -> Iterator[bool]:
    """Surrounds a request of a client, and tells whether to offer it."""
    run.requests_under_way += 1
    try:
        yield run.requests_under_way == 1 and not run.is_fork
    finally:
        run.requests_under_way -= 1


def offer(request: Request, send: Sender, route: Route | None) -> None:
    if is_wanted(request, send, route):
        if transactions.commit_all():
            hold(send)
        else:
            tool.tell("decline", cause="transaction")


def is_wanted(request: Request, send: Sender, route: Route | None) -> bool:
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
    )
    return bool(reply["pauses"])


def hold(send: Sender) -> None:
    with timeouts.suspended():
        try:
            snapshot = Snapshot(lambda context: _senders.get(context, send))
        except OSError:
            tool.tell("decline", cause="no-fork")
            return
        tool.before_exit.append(snapshot.end)
        try:
            tool.tell("pause", port=snapshot.port, resetPort=snapshot.reset_port, forks=True)
        finally:
            tool.before_exit.remove(snapshot.end)
            snapshot.end()
