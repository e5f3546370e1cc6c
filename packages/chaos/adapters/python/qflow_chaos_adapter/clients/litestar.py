"""Both clients share one transport, which calls the application in the loop of its lifespan."""

from copy import copy
from types import SimpleNamespace
from typing import Any

from .. import hooks
from . import asgi


def install(module: Any) -> None:
    @hooks.wrap(module.TestClientTransport, "handle_request")
    def observe(original: Any, transport: Any, request: Any) -> Any:
        # The session of a WebSocket keeps the client.
        if request.url.scheme in ("ws", "wss"):
            return original(transport, request)
        own, body = copy(transport), request.read()
        with hooks.fitting("litestar"):
            client = transport.client
            own.client = SimpleNamespace(app=asgi.observed(client.app, body), portal=client.portal)
        return original(own, request)
