"""Routes, passes or refuses connections, datagrams and name lookups: in cases, and with `egress` at all times."""

from _socket import AF_INET, AF_INET6, SOCK_DGRAM, herror
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from errno import ECONNREFUSED
from os import fsdecode
from typing import Any
from weakref import WeakKeyDictionary

from .. import tool
from ..guard.refusal import refuse
from ..hooks import Function
from ..tool import run
from . import egress_log, hosts, own_ports, policy
from .machine_sockets import machine_socket_at

INTERNET = (AF_INET, AF_INET6)

_stores = run.settings.get("stores", [])
_direct_ports = [store["directPort"] for store in _stores]
_allowed: list[object] = [
    *run.egress.get("ports", []),
    *(route["to"] for route in hosts.routes),
    *(store["proxiedPort"] for store in _stores),
    *([run.settings["port"], *run.settings["servicePorts"]] if run.settings else []),
]
_passed_sockets: WeakKeyDictionary[Any, str] = WeakKeyDictionary()
_is_managing_containers = ContextVar("is_managing_containers", default=False)


def checks(listening: set[object]) -> dict[str, Function]:
    """Audit events also come from a bare `_socket`, which has no hooks."""
    _allowed.extend(listening)
    return {
        # Programs connect a datagram socket only to learn their own address, and that sends nothing.
        "socket.connect": lambda link, address: None if is_udp(link) else check_socket(link, address),
        **dict.fromkeys(("socket.sendto", "socket.sendmsg"), check_socket),
        "socket.getaddrinfo": lambda host, port, *_: check_lookup(host, port),
        "socket.gethostbyname": check_lookup,
        "socket.gethostbyaddr": _check_reverse_lookup,
        "socket.getnameinfo": lambda address: None if run.refuses else _check_reverse_lookup(address[0]),
    }


@contextmanager
def allowing(port: int) -> Iterator[None]:
    """Surrounds a connection of the adapter to a listener of its own."""
    _allowed.append(port)
    try:
        yield
    finally:
        _allowed.remove(port)


@contextmanager
def managing_containers() -> Iterator[None]:
    """Surrounds the calls of Testcontainers to the engine, to Ryuk and to its ports. They are no outside calls."""
    token = _is_managing_containers.set(not run.is_fork)
    try:
        yield
    finally:
        _is_managing_containers.reset(token)


def is_udp(link: Any) -> bool:
    return link.type == SOCK_DGRAM and link.family in INTERNET


def has_host(link: Any, address: Any) -> bool:
    return link.family in INTERNET and isinstance(address, tuple) and len(address) >= 2


def lead(host: object, port: object, is_native: bool = False) -> int | None:
    """Returns the port on loopback to dial instead. An address without a route is checked."""
    name = hosts.name_of(host)
    routed = hosts.routed_port(name, port)
    if routed is None:
        if _is_foreign(host, port, False):
            _check_foreign(name, port, is_native)
        is_known = port in _allowed or port in _direct_ports
        if run.settings and not (hosts.is_local(name) and (is_known or own_ports.is_own(port, False))):
            _ask_tool(hosts.address_of(name, port))
    return routed


def check_machine_socket(address: Any, is_native: bool = False) -> str | None:
    """Returns the real path of a socket of the machine that passes at present."""
    if path := machine_socket_at(address):
        _check_foreign(path, None, is_native)
    return path


def lead_path(link: Any, path: Any) -> None:
    check_path(path)
    # Datagrams, such as those for /dev/log, are no calls.
    if link.type != SOCK_DGRAM and (passed := check_machine_socket(path)):
        _passed_sockets[link] = passed
    if run.settings and isinstance(path, str | bytes) and fsdecode(path).startswith("/"):
        _ask_tool(fsdecode(path))


def _ask_tool(target: str) -> None:
    if run.is_fork:
        return
    if not tool.tell("dial", target=target, isOfContainers=_is_managing_containers.get())["isAllowed"]:
        raise ConnectionRefusedError(ECONNREFUSED, f"qflow-chaos refuses to repeat the connection to {target}")


def check_passed(link: Any) -> None:
    """Before data goes out over a connection, which may have passed at an earlier time."""
    if not policy.passed:
        return
    if _passed_sockets and link in _passed_sockets:
        _check_foreign(_passed_sockets[link], None)
    try:
        peer = link.getpeername()
    except OSError:
        return
    if has_host(link, peer) and (hosts.address_of(hosts.name_of(peer[0]), peer[1]) in policy.passed):
        _check_foreign(hosts.name_of(peer[0]), peer[1])


def check_socket(link: Any, address: Any) -> None:
    if has_host(link, address):
        check(address[0], address[1], is_udp(link))
    elif address is not None:
        check_path(address)


def check_path(path: Any) -> None:
    if run.is_fork and path not in _allowed:
        refuse("connection", name_of(path))


def check(host: object, port: object, is_datagram: bool = False) -> None:
    if _is_foreign(host, port, is_datagram):
        _check_foreign(hosts.name_of(host), port)


def drops(link: Any, address: Any) -> bool:
    """Any datagram may get lost, so a case that drops a metric keeps its verdict."""
    is_of_worker = run.is_worker and is_udp(link)
    is_dropped = is_of_worker and has_host(link, address) and _is_foreign(address[0], address[1], True)
    if is_dropped and run.is_fork:
        tool.tell("refused", kind="datagram", target=name_of(address))
    return is_dropped


def _is_foreign(host: object, port: object, is_datagram: bool) -> bool:
    if _is_managing_containers.get():
        return False
    is_named = port in _allowed or (port in _direct_ports and not run.is_fork)
    is_local = hosts.is_local(hosts.name_of(host))
    return not (is_local and (is_named or ((run.egress or not run.is_fork) and own_ports.is_own(port, is_datagram))))


def name_of(address: Any) -> str:
    return f"{hosts.name_of(address[0])}:{address[1]}" if isinstance(address, tuple) else fsdecode(address)


def check_lookup(host: str | bytes | None, port: object = None) -> None:
    name = hosts.name_of(host)
    if not hosts.is_local(name) and not hosts.is_address(fsdecode(host or "")):
        _check_foreign(name, port)


def _check_reverse_lookup(host: str) -> None:
    name = hosts.name_of(host)
    # The id of each mail has the full name of this machine.
    if hosts.is_local(name):
        return
    if run.refuses:
        raise herror(1, "Unknown host")
    _check_foreign(name, None)


def _check_foreign(name: str, port: object, is_native: bool = False) -> None:
    target = f"{name}:{port}" if port else name
    is_refused = run.refuses or run.is_fork or policy.is_closed_for(name, port)
    if not run.egress:
        if is_refused:
            refuse("connection", target)
        return
    # A route carries no datagrams and no queries, but the description does name its address.
    is_named = hosts.routed_port(name, port) if port else hosts.has_route(name)
    if not is_named:
        egress_log.log_address(name, port, is_refused, is_native)
    if is_refused:
        if name.startswith("/"):
            raise ConnectionRefusedError(ECONNREFUSED, f'qflow-chaos refuses {name}. Run its server under "services".')
        raise ConnectionRefusedError(ECONNREFUSED, f'qflow-chaos refuses {target}. Add it under "outside".')
    if run.pass_file:
        policy.passed.add(hosts.address_of(name, port))
