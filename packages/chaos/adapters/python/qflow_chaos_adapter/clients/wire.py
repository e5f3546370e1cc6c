"""Serves cases through a server that the test has started. Each gets a connection of its own, as from a real client."""

import asyncio
from collections.abc import Awaitable, Callable
from http.client import HTTPResponse
from io import BytesIO
from socket import socket
from types import SimpleNamespace
from typing import Any

from .. import pause
from ..forks import http
from ..network import connections
from ..pause import in_loop
from ..stores.socket import real_classes
from ..tool.serving import Request, Response, Route

# Hands the server its end of a connection.
Accept = Callable[[socket], Awaitable[object]]

_OF_ONE_CONNECTION = ("connection", "content-length", "transfer-encoding", "expect")


async def offer(request: Request, accept: Accept, route: Route | None) -> None:
    def send(own: Request) -> Response:
        return in_loop.serve(lambda: _exchange(own, accept))

    headers = {name: value for name, value in request.headers.items() if name not in _OF_ONE_CONNECTION}
    if pause.is_wanted(request._replace(headers=headers), send, route, may_be_stand_in=True):
        await in_loop.hold(send)


async def _exchange(request: Request, accept: Accept) -> Response:
    of_client, of_server = _connected_pair()
    await accept(of_server)
    reader, writer = await asyncio.open_connection(sock=of_client)
    try:
        writer.write(_bytes_of(request))
        return _response_in(await reader.read(), request.method)
    finally:
        writer.close()


def _connected_pair() -> tuple[socket, socket]:
    """A pair of the UNIX family would give the application no address of its client."""
    listener = http.listen()
    try:
        listener.setblocking(True)
        of_client = type(listener)()
        with connections.allowing(listener.getsockname()[1]):
            of_client.connect(listener.getsockname())
        of_server: Any = http.accept(listener)
    finally:
        listener.close()
    return real_classes[0](fileno=of_client.detach()), real_classes[0](fileno=of_server.detach())


def _bytes_of(request: Request) -> bytes:
    body = request.body or b""
    headers = {**request.headers, "content-length": str(len(body)), "connection": "close"}
    lines = [f"{request.method} {request.url} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items())]
    return "\r\n".join(lines).encode("latin1") + b"\r\n\r\n" + body


def _response_in(data: bytes, method: str) -> Response:
    source: Any = SimpleNamespace(makefile=lambda _mode: BytesIO(data))
    response = HTTPResponse(source, method=method)
    response.begin()
    return Response(response.status, response.getheaders(), response.read())
