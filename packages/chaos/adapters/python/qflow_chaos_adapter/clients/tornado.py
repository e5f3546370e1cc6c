"""Tornado's tests and its plugins for pytest start a real server, and call it with any client."""

from typing import Any
from weakref import WeakKeyDictionary

from .. import hooks, pause
from ..forks.http import joined
from ..frameworks.tornado import routes
from ..pause import in_loop
from ..tool import run
from ..tool.serving import Request, Response
from . import wire

# The server of each connection.
_servers: WeakKeyDictionary[Any, Any] = WeakKeyDictionary()
# The handler of the offered request.
_offered: list[Any] = []


def remember_servers(module: Any) -> None:
    @hooks.wrap(module.HTTPServer, "start_request")
    def remember(original: Any, server: Any, server_conn: Any, request_conn: Any) -> Any:
        _servers[server_conn] = server
        return original(server, server_conn, request_conn)


def install(web: Any) -> None:
    @hooks.wrap(web.RequestHandler, "_execute")
    async def observe(original: Any, handler: Any, /, *args: Any, **kwargs: Any) -> Any:
        if not _is_for_application(handler.request):
            return await original(handler, *args, **kwargs)
        await in_loop.stop_tasks_of_the_test()
        with pause.under_way() as is_offered:
            if is_offered:
                _offered[:] = [handler]
                await _offer(handler)
            return await original(handler, *args, **kwargs)

    @hooks.wrap(web.RequestHandler, "flush")
    def report(original: Any, handler: Any, include_footers: bool = False) -> Any:
        if include_footers and handler in _offered:
            _offered.clear()
            with hooks.fitting("tornado"):
                body = b"" if handler._headers_written else b"".join(handler._write_buffer)
                pause.report(Response(handler.get_status(), list(handler._headers.get_all()), body))
        return original(handler, include_footers)


def _is_for_application(request: Any) -> bool:
    """A child of the tests runs no test. The handler of a WebSocket lasts as long as its connection."""
    is_in_tests = run.test is not None or run.group is not None
    return is_in_tests and getattr(request, "server_connection", None) in _servers and "upgrade" not in request.headers


async def _offer(handler: Any) -> None:
    from tornado.iostream import IOStream

    request = handler.request
    server = _servers[request.server_connection]

    async def accept(link: Any) -> None:
        # Cases have no TLS, and the application may ask for the scheme.
        server.protocol = request.protocol
        server.handle_stream(IOStream(link), link.getpeername())

    body = None if getattr(handler, "_stream_request_body", False) else request.body
    offered = Request(request.method, request.uri, joined(request.headers.get_all()), body)
    await wire.offer(offered, accept, routes.get(request))
