"""Each request gets a copy of its transport, since tests reach their application through the original."""

from copy import copy
from typing import Any

from .. import hooks
from . import wsgi


def install(httpx: Any) -> None:
    @hooks.wrap(httpx.WSGITransport, "handle_request")
    def observe(original: Any, transport: Any, request: Any) -> Any:
        own = copy(transport)
        own.app = wsgi.observed(transport.app)
        return original(own, request)

    @hooks.wrap(httpx.ASGITransport, "handle_async_request")
    async def observe_async(original: Any, transport: Any, request: Any) -> Any:
        from . import asgi

        own = copy(transport)
        own.app = asgi.observed(
            transport.app, None if "transfer-encoding" in request.headers else await request.aread()
        )
        return await original(own, request)
