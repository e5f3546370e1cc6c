"""The pause happens inside the client's own loop, which holds the state of the lifespan."""

from copy import copy
from typing import Any

from .. import hooks
from . import asgi


def install(module: Any) -> None:
    @hooks.wrap(module._TestClientTransport, "handle_request")
    def observe(original: Any, transport: Any, request: Any) -> Any:
        own, body = copy(transport), request.read()
        with hooks.fitting("starlette"):
            own.app = asgi.observed(transport.app, body)
        return original(own, request)
