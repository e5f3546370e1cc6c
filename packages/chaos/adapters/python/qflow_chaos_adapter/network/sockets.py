"""Hooks sockets and lookups. An audit event can change no address, and comes only after the lookup of a name."""

from _socket import AF_INET6, AI_NUMERICHOST, NI_NUMERICHOST, gaierror
from contextlib import suppress
from errno import ECONNREFUSED
from typing import Any
from weakref import WeakKeyDictionary

from .. import hooks
from ..tool import run
from . import connections, hosts, own_ports

_udp_peers: WeakKeyDictionary[Any, Any] = WeakKeyDictionary()


def install(module: Any) -> None:
    _hook_class(module.socket)
    hook_lookups(module)

    @hooks.wrap(module.socket, "connect_ex")
    def connect_without_error(original: Any, /, *args: Any) -> Any:
        try:
            return original(*args)
        except ConnectionRefusedError:
            return ECONNREFUSED


def install_in_gevent(module: Any) -> None:
    from gevent import _socket3, _socketcommon

    _hook_class(_socket3._wrefsocket)
    hook_lookups(module)
    hook_lookups(_socketcommon)


def install_in_ssl(module: Any) -> None:
    @hooks.wrap(module.SSLSocket, "send", "write")
    def send(original: Any, link: Any, /, *args: Any, **kwargs: Any) -> Any:
        connections.check_passed(link)
        return original(link, *args, **kwargs)


def in_family(family: int, address: str) -> str:
    return f"::ffff:{address}" if family == AF_INET6 else address


def _connect_udp(connect: Any, link: Any, address: Any) -> Any:
    """This sends nothing, so the check waits for the first datagram."""
    _udp_peers[link] = address
    if hosts.placeholder_of(hosts.name_of(address[0])):
        address = (in_family(link.family, run.HOST), address[1])
    elif run.is_fork:
        connections.check_lookup(*address[:2])
    result = connect(link, address)
    # In a namespace that takes every address for its own, both ends are the same.
    if (own := link.getsockname()[0]) != address[0]:
        hosts.local.add(own)
    return result


def _send(original: Any, link: Any, args: Any, address: Any) -> Any:
    if connections.drops(link, address):
        return sum(map(len, args[0])) if original.__name__ == "sendmsg" else len(args[0])
    connections.check_socket(link, address)
    return original(link, *args)


def _hook_class(kind: Any) -> None:
    @hooks.wrap(kind, "connect", "connect_ex")
    def connect(original: Any, link: Any, address: Any) -> Any:
        if not connections.has_host(link, address):
            connections.lead_path(link, address)
        elif connections.is_udp(link):
            return _connect_udp(original, link, address)
        elif port := connections.lead(*address[:2]):
            address = (in_family(link.family, run.HOST), port)
        return original(link, address)

    @hooks.wrap(kind, "sendto")
    def send_to(original: Any, link: Any, *args: Any) -> Any:
        return _send(original, link, args, args[-1] if args[1:] else None)

    @hooks.wrap(kind, "send", "sendall", "sendmsg")
    def send(original: Any, link: Any, *args: Any) -> Any:
        # Only `sendmsg` has a fourth argument.
        address = (args[3:] and args[3]) or (_udp_peers and _udp_peers.get(link))
        if address:
            return _send(original, link, args, address)
        connections.check_passed(link)
        return original(link, *args)

    # uvloop listens in native code, and `listen` binds a socket that has no port yet.
    @hooks.wrap(kind, "bind", "listen")
    def bind(original: Any, link: Any, *args: Any) -> None:
        original(link, *args)
        if (run.egress or run.settings) and link.family in connections.INTERNET:
            own_ports.claim(link.getsockname()[1], connections.is_udp(link))


def hook_lookups(module: Any) -> None:
    @hooks.wrap(module, "getaddrinfo")
    def look_up(original: Any, host: Any, port: Any, family: int = 0, *args: Any, **kwargs: Any) -> Any:
        name = hosts.name_of(host)
        if (args[2] if args[2:] else kwargs.get("flags", 0)) & AI_NUMERICHOST:
            return original(host, port, family, *args, **kwargs)
        if placeholder := hosts.placeholder_of(name):
            return original(in_family(family, placeholder), port, family, *args, **kwargs)
        try:
            found = original(host, port, family, *args, **kwargs)
        except gaierror:
            # No connection follows here, but one would on a machine where the name resolves.
            with suppress(OSError):
                connections.check_lookup(host, port)
            raise
        for *_, address in found:
            hosts.remember(str(address[0]), name)
        return found

    @hooks.wrap(module, "getnameinfo")
    def look_up_name(original: Any, sockaddr: Any, flags: int) -> Any:
        is_refused = run.refuses and not hosts.is_local(hosts.name_of(sockaddr[0]))
        return original(sockaddr, flags | NI_NUMERICHOST if is_refused else flags)

    @hooks.wrap(module, "gethostbyname", "gethostbyname_ex")
    def look_up_ipv4(original: Any, hostname: Any) -> Any:
        name = hosts.name_of(hostname)
        found = original(hosts.placeholder_of(name) or hostname)
        for address in [found] if isinstance(found, str) else found[2]:
            hosts.remember(address, name)
        return found
