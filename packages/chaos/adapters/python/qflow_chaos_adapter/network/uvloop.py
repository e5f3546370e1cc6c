"""uvloop connects past every hook, and cannot run in a fork."""

import asyncio
from typing import Any

from .. import hooks
from . import connections, hosts


def replace_loop(uvloop: Any) -> None:
    hooks.replace(uvloop, Loop=type("Loop", (asyncio.SelectorEventLoop,), {}))


def report_connections(uvloop: Any) -> None:
    """For a server in which nothing is refused, and which therefore keeps its uvloop."""

    @hooks.wrap(uvloop.Loop, "create_connection")
    async def connect(
        original: Any, loop: Any, /, protocol_factory: Any, host: Any = None, port: Any = None, **kwargs: Any
    ) -> Any:
        if str(port).isdecimal():
            connections.check(host, int(port))
        return await original(loop, protocol_factory, host, port, **kwargs)

    @hooks.wrap(uvloop.Loop, "getaddrinfo")
    async def look_up(original: Any, loop: Any, /, host: Any, *args: Any, **kwargs: Any) -> Any:
        found = await original(loop, host, *args, **kwargs)
        for *_, address in found:
            hosts.remember(address[0], hosts.name_of(host))
        return found
