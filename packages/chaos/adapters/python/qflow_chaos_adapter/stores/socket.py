"""Catches the drivers without a hook: by their usual ports, or else by the first bytes that they want to send."""

from _socket import SOCK_STREAM
from typing import Any
from weakref import WeakKeyDictionary

from .. import hooks, stores, tool
from ..network import connections, hosts, sockets
from ..tool import run
from . import greetings

_PROTOCOLS = {str(port): protocol for protocol, port in stores.USUAL_PORTS.items()}
_GREETING_BYTES = 4096

real_classes: list[type] = []
# The address of each connection that has not sent its greeting yet.
_silent: WeakKeyDictionary[Any, Any] = WeakKeyDictionary()


def install(module: Any) -> None:
    real_classes.append(module.socket)
    hook_class(module.socket)
    hook_lookup(module)


def hook_lookup(module: Any) -> None:
    @hooks.wrap(module, "getaddrinfo")
    def look_up(original: Any, host: Any, port: Any, *args: Any, **kwargs: Any) -> Any:
        is_led = host and ":" not in str(host) and stores.first_of(_PROTOCOLS.get(str(port), ""))
        return original(run.HOST if is_led else host, port, *args, **kwargs)


def hook_class(kind: Any) -> None:
    @hooks.wrap(kind, "connect", "connect_ex")
    def connect(original: Any, link: Any, address: Any) -> Any:
        if link.type == SOCK_STREAM:
            if store := store_for(address):
                address = (sockets.in_family(link.family, run.HOST), store.port)
            _silent[link] = address
        return original(link, address)

    @hooks.wrap(kind, "sendmsg")
    def send_parts(original: Any, link: Any, buffers: Any, *args: Any) -> Any:
        if link in _silent:
            buffers = list(buffers)
            check_greeting(link, b"".join(buffers))
        return original(link, buffers, *args)

    @hooks.wrap(kind, "send", "sendall")
    def send(original: Any, link: Any, data: Any, *args: Any) -> Any:
        check_greeting(link, data)
        return original(link, data, *args)


def store_for(address: Any) -> stores.Store | None:
    if not isinstance(address, tuple):
        return None
    name, port = hosts.name_of(address[0]), address[1]
    named = stores.at_port(port) if hosts.is_local(name) else None
    protocol = named.protocol if named else _PROTOCOLS.get(str(port))
    return stores.choose(protocol, name, port) if protocol else None


def hand_over(link: Any, successor: Any) -> None:
    if link in _silent:
        _silent[successor] = _silent.pop(link)


def address_of(link: Any) -> Any:
    return _silent.get(link)


def check_greeting(link: Any, data: Any) -> None:
    address = _silent.pop(link, None)
    if address is None:
        return
    greeting = bytes(memoryview(data)[:_GREETING_BYTES])
    store, protocol = store_for(address), greetings.protocol_of(greeting)
    if store is None:
        if protocol is not None:
            cause = "foreign-store" if stores.first_of(protocol) else "missing-store"
            tool.stop(cause, protocol=protocol, address=connections.name_of(address))
    elif greetings.is_tls(greeting):
        tool.stop("needs-tls", protocol=store.protocol)
    elif greetings.has_password(store.protocol, greeting):
        tool.stop("needs-login", protocol=store.protocol)
    elif protocol == "postgres":
        if names := greetings.postgres_names(greeting):
            store.log_in(names.get("user"), names.get("database", names.get("user")))
        else:
            # The login follows the question whether the server has TLS.
            _silent[link] = address
