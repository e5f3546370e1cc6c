"""c-ares sends its queries from native code. aiohttp uses it wherever aiodns is installed."""

from typing import Any

from .. import hooks
from ..tool import run
from . import connections, hosts


def install(pycares: Any) -> None:
    @hooks.wrap(pycares.Channel, *(name for name in ("getaddrinfo", "gethostbyname") if hasattr(pycares.Channel, name)))
    def look_up(original: Any, channel: Any, /, host: Any, *args: Any, **kwargs: Any) -> Any:
        name = hosts.name_of(host)
        address = hosts.placeholder_of(name) or (host if hosts.is_address(name) else run.HOST)
        return original(channel, address, *args, **kwargs)

    @hooks.wrap(pycares.Channel, "query", "search")
    def query(original: Any, channel: Any, /, name: Any, *args: Any, **kwargs: Any) -> Any:
        connections.check_lookup(name)
        return original(channel, name, *args, **kwargs)


def remember_names(resolvers: Any) -> None:
    """Where nothing is refused, a report would otherwise have only the address."""

    @hooks.wrap(resolvers.AsyncResolver, "resolve")
    async def resolve(original: Any, /, *args: Any, **kwargs: Any) -> Any:
        found = await original(*args, **kwargs)
        for one in found:
            hosts.remember(one["host"], hosts.name_of(one["hostname"]))
        return found
