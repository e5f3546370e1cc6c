"""Looks hosts up in the rules of launch/hosts.ts. One table of cases tests this module and network/hosts.ts."""

import re
from _socket import AF_INET, AF_INET6, inet_ntoa, inet_pton
from contextlib import suppress
from typing import Any

from ..tool import run

_MOST_NAMES = 10_000

routes: list[dict[str, Any]] = run.egress.get("routes", [])
# The address of an interface joins these once the program has asked the system for it.
local: set[str] = set(run.hosts["local"])
_loopback = re.compile(run.hosts["loopback"])
_placeholders: dict[str, str] = run.hosts["placeholders"]
_routed_names = {address: name for name, address in _placeholders.items()}
_looked_up_names: dict[str, str] = {}


def name_of(host: object) -> str:
    """Spells a host as routes do. An address from a lookup gives the name that was looked up."""
    text = host.decode("latin-1") if isinstance(host, bytes | bytearray) else str(host or "")
    plain = text.lower().removesuffix(".") or "localhost"
    if "." in plain:
        plain = plain.removeprefix("::ffff:")
    return _routed_names.get(plain) or _looked_up_names.get(plain, plain)


def is_local(name: str) -> bool:
    return name in local or bool(_loopback.fullmatch(name))


def address_of(name: str, port: object) -> str:
    """Spells an address as the tool does. The name of a Unix socket is its path."""
    if name.startswith("/"):
        return name
    return f"{'localhost' if is_local(name) else name}:{port}"


def is_address(host: str) -> bool:
    for family in (AF_INET, AF_INET6):
        with suppress(OSError, ValueError):
            return bool(inet_pton(family, host.partition("%")[0]))
    return False


def _matches(pattern: str, name: str) -> bool:
    return name.endswith(pattern[1:]) if pattern.startswith("*.") else pattern == name


def has_route(name: str) -> bool:
    return any(_matches(route["host"], name) for route in routes)


def routed_port(name: str, port: object) -> int | None:
    for route in routes:
        if route["port"] == port and (
            is_local(name) if route["host"] == "localhost" else _matches(route["host"], name)
        ):
            return int(route["to"])
    return None


def remember(address: str, name: str) -> None:
    if len(_looked_up_names) >= _MOST_NAMES:
        _looked_up_names.clear()
    if not is_local(address):
        _looked_up_names[address] = name


def placeholder_of(name: str) -> str | None:
    """Answers a lookup that must not leave the machine with a reserved address, which no hooked socket dials.

    The tool cannot list the names under a wildcard, or the unnamed ones, whose refusal should name the port.
    These get their FNV hash in 241.0.0.0/8.
    """
    if name in _placeholders:
        return _placeholders[name]
    if run.refuses and name.endswith(".localhost") and not has_route(name):
        return run.HOST
    if name == "localhost" or is_address(name) or not (has_route(name) or (run.refuses and not is_local(name))):
        return None
    digest = 1
    for byte in name.encode(errors="replace"):
        digest = (digest ^ byte) * 16_777_619 % 2**32
    address = inet_ntoa(b"\xf1" + digest.to_bytes(4, "big")[:3])
    remember(address, name)
    return address
