"""Serves each request in a new thread, which has none of the test's connections and contexts."""

from _socket import socket
from collections.abc import Callable
from json import dumps

from ..hooks.originals import start_new_thread
from ..tool import serving
from ..tool.serving import Request, Response, Sender, Served
from . import descriptors, exceptions, http, idle, replicas

SenderOf = Callable[[str], Sender]

# Higher layers register here for the requests that no client of the paused test can send.
senders_by_path: dict[str, Sender] = {}
senders_by_context: dict[str, Sender] = {}


def serve(listener: socket, sender_of: SenderOf, on_first_use: Callable[[], object]) -> None:
    descriptors.readable(listener.fileno(), waits=True)
    on_first_use()
    while descriptors.readable(listener.fileno(), waits=True):
        if link := http.accept(listener):
            start_new_thread(_handle, (link, sender_of), is_for_one_request=True)


def _handle(link: socket, sender_of: SenderOf) -> None:
    from urllib.parse import quote, unquote

    request = http.receive(link)
    if request is None:
        return
    if "x-qflow-idle" in request.headers:
        http.respond(link, Response(200 if idle.is_idle() else 409, [], b""))
        return
    served = Served()
    serving.current.set(served)
    if request.headers.pop("x-qflow-trace", None):
        exceptions.follow()
    if place := request.headers.pop("x-qflow-user", None):
        served.other_user = int(place)
    served.message_id = request.headers.pop("x-qflow-message", "")
    served.retry_job = unquote(request.headers.pop("x-qflow-retry-job", ""))
    if request.headers.pop("x-qflow-lag", None):
        replicas.lag(served)
    status, headers, body = _response_to(request, _sender_for(request, sender_of), served)
    if served.has_enqueued_retry:
        headers.append(("x-qflow-comes-again", "1"))
    exceptions.report_last()
    if served.route is not None:
        headers.append(("x-qflow-route", quote(dumps(served.route))))
    if idle.is_idle():
        headers.append(("x-qflow-idle", "1"))
    has_body = request.method != "HEAD" and status not in (204, 304)
    http.respond(link, Response(status, headers, body if has_body else b""))


def _sender_for(request: Request, sender_of: SenderOf) -> Sender:
    context = request.headers.pop("x-qflow-context", "")
    for prefix, send in senders_by_path.items():
        if request.url.startswith(prefix):
            return send
    return senders_by_context.get(context) or sender_of(context)


def _response_to(request: Request, send: Sender, served: Served) -> Response:
    response = failure = Response(500, [("content-type", "text/plain")], b"Internal Server Error")
    try:
        try:
            response = send(request)
        finally:
            served.finish(response.status < 400)
    # The failures of pytest are no Exception.
    except BaseException as error:
        serving.report_error(error)
        return failure
    return response
