"""Names, routes and placeholder addresses. The Node.js adapter has the same rules in network/hosts.ts."""

import re
from _socket import AF_INET, AF_INET6, gethostname, inet_ntoa, inet_pton
from binascii import crc32
from contextlib import suppress
from typing import Any

from ..tool import run

_LOOPBACK = re.compile(r"(.+\.)?localhost|127(\.\d+){3}|0(\.0\.0\.0)?|::1?")
_MOST_NAMES = 10_000

routes: list[dict[str, Any]] = run.egress.get("routes", [])
_names_by_address: dict[str, str] = {}


def _names_of_machine() -> set[str]:
    own = gethostname().lower()
    names = {own}
    with suppress(OSError), open("/etc/hosts", encoding="latin-1") as lines:
        for words in (line.partition("#")[0].lower().split() for line in lines):
            if words and (_LOOPBACK.fullmatch(words[0]) or own in words):
                names.update(words)
    return names


of_machine = _names_of_machine()


def name_of(host: object) -> str:
    """In the spelling of routes. An address from a lookup gives the name that was looked up."""
    text = host.decode("latin-1") if isinstance(host, bytes | bytearray) else str(host or "")
    plain = text.lower().removesuffix(".") or "localhost"
    if "." in plain:
        plain = plain.removeprefix("::ffff:")
    return _names_by_address.get(plain, plain)


def is_local(name: str) -> bool:
    return name in of_machine or bool(_LOOPBACK.fullmatch(name))


def address_of(name: str, port: object) -> str:
    """As the tool spells it."""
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
    if len(_names_by_address) >= _MOST_NAMES:
        _names_by_address.clear()
    if not is_local(address):
        _names_by_address[address] = name


def placeholder_of(name: str) -> str | None:
    """The answer to a lookup that must not leave the machine: a reserved address, which no hooked socket dials.

    An unnamed host gets one too, so that its refusal can name the port.
    """
    if run.refuses and name.endswith(".localhost") and not has_route(name):
        return run.HOST
    if name == "localhost" or is_address(name) or not (has_route(name) or (run.refuses and not is_local(name))):
        return None
    address = inet_ntoa(b"\xf0" + crc32(name.encode(errors="replace")).to_bytes(4, "big")[1:])
    remember(address, name)
    return address


# One process may look up a name that another dials.
for _route in routes:
    placeholder_of(_route["host"])
