import asyncio
from collections.abc import Awaitable, Callable
from typing import Any
from urllib.parse import unquote, unquote_to_bytes

from .. import pause
from ..forks.http import joined
from ..pause import in_loop
from ..tool import serving
from ..tool.serving import Request, Response, Route
from . import url_of

Scope = dict[str, Any]
Call = Callable[[Scope, bytes], Awaitable[Response]]


def observed(application: Any, body: bytes | None) -> Any:
    async def observe(scope: Scope, receive: Any, send: Any) -> None:
        await in_loop.stop_tasks_of_the_test()
        if scope["type"] != "http":
            await application(scope, receive, send)
            return
        with pause.under_way() as is_offered:
            if is_offered:
                await offer(scope, body, lambda *own: _call(application, *own), None)
                await _call_reported(application, scope, receive, send)
            else:
                await application(scope, receive, send)

    return observe


async def _call_reported(application: Any, scope: Scope, receive: Any, send: Any) -> None:
    head: dict[str, Any] = {}
    body = bytearray()

    async def watch(message: Any) -> None:
        if message["type"] == "http.response.start":
            head.update(message)
        elif len(body) <= pause.MOST_RESPONSE_BYTES:
            body.extend(message.get("body", b""))
        await send(message)

    try:
        await application(scope, receive, watch)
    finally:
        if head:
            pause.report(_response_from(head, bytes(body)))


def _response_from(head: dict[str, Any], body: bytes) -> Response:
    headers = [(name.decode("latin1"), value.decode("latin1")) for name, value in head.get("headers", [])]
    return Response(int(head["status"]), headers, body)


async def offer(scope: Scope, body: bytes | None, call: Call, route: Route | None) -> None:
    base = _copy_of(scope)
    headers = joined((name.decode("latin1"), value.decode("latin1")) for name, value in scope["headers"])
    query, raw_path = scope.get("query_string", b""), scope.get("raw_path")
    path = unquote_to_bytes(raw_path.partition(b"?")[0]) if raw_path else scope["path"].encode()
    url = url_of(path, query.encode() if isinstance(query, str) else query)

    def send(request: Request) -> Response:
        return in_loop.serve(lambda: call(_scope_of(request, base), request.body or b""))

    if pause.is_wanted(Request(scope["method"], url, headers, body), send, route):
        await in_loop.hold(send)


def _copy_of(scope: Scope) -> Scope:
    return {key: value.copy() if isinstance(value, dict) else value for key, value in scope.items()}


def _scope_of(request: Request, base: Scope) -> Scope:
    path, _, query = request.url.partition("?")
    return {
        **_copy_of(base),
        "method": request.method,
        "path": unquote(path),
        "raw_path": path.encode(),
        "query_string": query.encode(),
        "headers": [(name.encode("latin1"), value.encode("latin1")) for name, value in request.headers.items()],
    }


async def _call(application: Any, scope: Scope, body: bytes) -> Response:
    unread = [{"type": "http.request", "body": body, "more_body": False}]
    head: dict[str, Any] = {}
    chunks: list[bytes] = []
    completed = asyncio.Event()

    async def receive() -> Any:
        if unread:
            return unread.pop()
        await completed.wait()
        return {"type": "http.disconnect"}

    async def send(message: Any) -> None:
        if message["type"] == "http.response.start":
            head.update(message)
        elif message["type"] == "http.response.body":
            chunks.append(message.get("body", b""))
            if not message.get("more_body"):
                completed.set()

    try:
        await application(scope, receive, send)
    except Exception as error:
        if not completed.is_set():
            raise
        serving.report_error(error)
        head["headers"] = [*head.get("headers", []), (b"x-qflow-late-error", b"1")]
    return _response_from(head, b"".join(chunks))
