"""TLS sends from native code, past the hooks of the plain socket."""

from typing import Any

from .. import hooks, tool
from . import socket


def install(ssl: Any) -> None:
    @hooks.wrap(ssl.SSLContext, "wrap_socket")
    def wrap_socket(original: Any, context: Any, sock: Any, *args: Any, **kwargs: Any) -> Any:
        if store := socket.store_for(socket.address_of(sock)):
            tool.stop("needs-tls", protocol=store.protocol)
        secured = original(context, sock, *args, **kwargs)
        socket.hand_over(sock, secured)
        return secured

    @hooks.wrap(ssl.SSLSocket, "send", "write")
    def send(original: Any, link: Any, data: Any, *args: Any, **kwargs: Any) -> Any:
        socket.check_greeting(link, data)
        return original(link, data, *args, **kwargs)
