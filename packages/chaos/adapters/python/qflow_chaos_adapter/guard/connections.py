"""Refuses connections, datagrams and name lookups that would leave the run."""

from _socket import AF_INET, AF_INET6, gethostname, inet_pton
from contextlib import suppress
from os import fsdecode
from typing import Any

from .. import run, stores
from ..hooks import Function
from .refusal import refuse

LOOPBACK = ("", "localhost", run.HOST, "0.0.0.0", "::1", f"::ffff:{run.HOST}")

_allowed: set[object] = {run.settings["port"], *run.settings["servicePorts"], *(one.proxied_port for one in stores.own)}


def checks(listening: set[object]) -> dict[str, Function]:
    _allowed.update(listening)
    return {
        **dict.fromkeys(("socket.connect", "socket.sendto", "socket.sendmsg"), lambda _, address: check(address)),
        "socket.getaddrinfo": lambda host, port, *_: _check_lookup(host, port),
        "socket.gethostbyname": _check_lookup,
        "socket.gethostbyaddr": _check_name,
        "socket.getnameinfo": lambda address: _check_name(address[0]),
    }


def check(address: Any) -> None:
    if isinstance(address, tuple):
        if address[0] not in LOOPBACK or address[1] not in _allowed:
            refuse("connection", name_of(address))
    elif address is not None and address not in _allowed:
        refuse("connection", name_of(address))


def name_of(address: Any) -> str:
    return f"{address[0]}:{address[1]}" if isinstance(address, tuple) else fsdecode(address)


def _check_lookup(host: str | bytes | None, port: object = None) -> None:
    name = fsdecode(host or "")
    for family in (AF_INET, AF_INET6):
        with suppress(OSError):
            inet_pton(family, name)
            return
    _check_name(name, port)


def _check_name(name: str, port: object = None) -> None:
    # The id of each mail has the full name of this machine.
    if name not in (*LOOPBACK, gethostname()):
        refuse("connection", f"{name}:{port}" if port else name)
