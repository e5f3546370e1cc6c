import socket
from typing import Any

from .. import hooks, stores
from ..tool import run


def install(module: Any) -> None:
    def connect(_original: Any, connection: Any) -> socket.socket:
        link = socket.create_connection((run.HOST, _lead(connection)), connection.socket_timeout)
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return link

    _hook(module, connect, "_sock")


def install_async(module: Any) -> None:
    import asyncio

    async def connect(_original: Any, connection: Any) -> None:
        reader, writer = await asyncio.open_connection(run.HOST, _lead(connection))
        with hooks.fitting("redis"):
            hooks.replace(connection, _reader=reader, _writer=writer)

    _hook(module, connect, "_reader", "_writer")


def _hook(module: Any, connect: hooks.Function, *link_attributes: str) -> None:
    kinds = (module.SSLConnection, module.UnixDomainSocketConnection, module.Connection)
    listings = [hooks.instances(kind) for kind in kinds]
    for kind in kinds:
        hooks.wrap(kind, "_connect")(connect)

    @hooks.in_snapshot
    def forget_links() -> None:
        for connections in listings:
            for connection in connections():
                hooks.replace(connection, **dict.fromkeys(link_attributes))


def _lead(connection: Any) -> int:
    with hooks.fitting("redis"):
        path = getattr(connection, "path", None)
        store = stores.choose("redis", path or connection.host, None if path else connection.port)
        hooks.replace(connection, username=None, password=None)
    connection.credential_provider = None
    return store.port
