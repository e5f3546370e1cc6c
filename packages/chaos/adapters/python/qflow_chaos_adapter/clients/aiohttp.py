"""Only a server with a test client is the application. Tests start other servers in the place of providers."""

import asyncio
from typing import Any

from .. import hooks, pause
from ..forks.http import joined
from ..pause import in_loop
from ..tool import serving
from ..tool.serving import Request, Response, Route
from . import wire


def install(utils: Any) -> None:
    @hooks.wrap(utils.TestClient, "_request")
    async def observe_server(original: Any, client: Any, /, *args: Any, **kwargs: Any) -> Any:
        with hooks.fitting("aiohttp"):
            server = client.server.runner and client.server.runner.server
            if server and not isinstance(server.request_handler, _Observer):
                server.request_handler = _Observer(server)
        return await original(client, *args, **kwargs)


class _Observer:
    def __init__(self, server: Any) -> None:
        self._server = server
        self._handle = server.request_handler

    async def __call__(self, request: Any) -> Any:
        await in_loop.stop_tasks_of_the_test()
        # The handler of a WebSocket lasts as long as its connection.
        if "upgrade" in request.headers:
            return await self._handle(request)
        with pause.under_way() as is_offered:
            if is_offered:
                headers = joined((name.decode("latin1"), value.decode("latin1")) for name, value in request.raw_headers)
                offered = Request(request.method, request.raw_path, headers, await _body_of(request))
                await wire.offer(offered, self._accept, None)
            return await self._respond(request, is_offered)

    async def _accept(self, link: Any) -> None:
        await asyncio.get_running_loop().connect_accepted_socket(self._server, link)

    async def _respond(self, request: Any, is_offered: bool) -> Any:
        from aiohttp.web import HTTPException

        response = None
        try:
            response = await self._handle(request)
        except HTTPException as error:
            response = error
            raise
        except Exception as error:
            if serving.current.get():
                serving.report_error(error)
            raise
        finally:
            serving.report_route(_route_of(request))
            if is_offered and hasattr(response, "status"):
                pause.report(_response_of(response))
        return response


async def _body_of(request: Any) -> bytes | None:
    """The handler gets a new stream, since it may read the body in any way."""
    from aiohttp import StreamReader

    # Such a body has no known length, comes only when the handler asks, or is no longer the one that was sent.
    if any(name in request.headers for name in ("transfer-encoding", "expect", "content-encoding")):
        return None
    if not request.content_length:
        return b""
    if request.content_length > pause.MOST_BODY_BYTES:
        return None
    with hooks.fitting("aiohttp"):
        body: bytes = await request._payload.read()
        unread = StreamReader(request.protocol, pause.MOST_BODY_BYTES, loop=asyncio.get_running_loop())
        unread.feed_data(body)
        unread.feed_eof()
        hooks.replace(request, _payload=unread)
    return body


def _route_of(request: Any) -> Route | None:
    # A server without an application has no routes, and an unknown path has no resource.
    match: Any = getattr(request, "_match_info", None)
    if match is None or match.route.resource is None:
        return None
    return Route(template=match.route.resource.canonical, params=dict(match))


def _response_of(response: Any) -> Response:
    body = getattr(response, "body", None)
    return Response(response.status, list(response.headers.items()), body if isinstance(body, bytes) else b"")
