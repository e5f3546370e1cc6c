from copy import copy
from typing import Any

from .. import hooks, pause
from ..forks import server
from ..frameworks.django import route_at
from ..pause import in_loop
from ..tool.serving import Request, Response
from . import asgi, wsgi

_WITHOUT_CLIENT = "none"


def install(module: Any) -> None:
    from asgiref.sync import ThreadSensitiveContext, sync_to_async
    from django.core.handlers.wsgi import get_path_info
    from django.db import connections

    payload = module.client.FakePayload
    server.senders_by_context[_WITHOUT_CLIENT] = _send_without_client

    @hooks.wrap(module.client.ClientHandler, "__call__")
    def observe(original: Any, handler: Any, environ: wsgi.Environ) -> Any:
        def call(own: wsgi.Environ) -> Response:
            try:
                return response_of(original(copy(as_now), own))
            finally:
                connections.close_all()

        with pause.under_way() as is_offered:
            if not is_offered:
                return original(handler, environ)
            as_now = _loaded_copy(handler, is_async=False)
            wsgi.offer(environ, call, route_at(get_path_info(environ), environ.get("SCRIPT_NAME", "")))
            return _reported(original(handler, environ))

    @hooks.wrap(module.client.AsyncClientHandler, "__call__")
    async def observe_async(original: Any, handler: Any, scope: asgi.Scope) -> Any:
        async def call(own: asgi.Scope, body: bytes) -> Response:
            # As in a server, each request gets its own thread for synchronous code.
            async with ThreadSensitiveContext():
                try:
                    response = await original(copy(as_now), {**own, "_body_file": payload(body)})
                    whole: Response = await sync_to_async(response_of)(response)
                    return whole
                finally:
                    await sync_to_async(connections.close_all)()

        await in_loop.stop_tasks_of_the_test()
        with pause.under_way() as is_offered:
            if not is_offered:
                return await original(handler, scope)
            as_now = _loaded_copy(handler, is_async=True)
            body = scope["_body_file"].read() if "_body_file" in scope else b""
            scope["_body_file"] = payload(body)
            await asgi.offer(scope, body, call, route_at(scope["path"], ""))
            return _reported(await original(handler, scope))


def _send_without_client(request: Request) -> Response:
    """Serves the request of another test in the pause of a task or a function."""
    from django.db import connections
    from django.test.client import ClientHandler, RequestFactory

    environ = wsgi.environ_of(request, RequestFactory()._base_environ())
    try:
        return response_of(ClientHandler(enforce_csrf_checks=False)(environ))
    finally:
        connections.close_all()


def _reported(response: Any) -> Any:
    pause.report(Response(response.status_code, list(response.items()), getattr(response, "content", b"")))
    return response


def _loaded_copy(handler: Any, is_async: bool) -> Any:
    """The copy keeps a forced login, which the test may change later."""
    with hooks.fitting("django"):
        is_loaded = handler._middleware_chain is not None
    if not is_loaded:
        handler.load_middleware(is_async=is_async)
    return copy(handler)


def response_of(response: Any) -> Response:
    cookies = [("set-cookie", cookie.OutputString()) for cookie in response.cookies.values()]
    return Response(response.status_code, [*response.items(), *cookies], b"".join(response))
