"""Reads the first bytes that a client sends to a store."""

import re

_GREETINGS = {
    # StartupMessage, SSLRequest or GSSENCRequest
    "postgres": rb"\0\0..\0\x03\0.[a-zA-Z_]+\0|\0\0\0\x08\x04\xd2\x16[\x2f\x30]",
    # HandshakeResponse41 or SSLRequest: packet 1, with its filler
    "mysql": rb"..\0\x01.{8}[^\0]\0{19}",
    "redis": rb"\*\d+\r\n\$\d+\r\n",
    # OP_QUERY or OP_MSG
    "mongodb": rb".{8}\0{4}[\xd4\xdd]\x07\0\0",
}
_PASSWORDS = {
    "mysql": rb".{36}[^\0]*\0[\x14\x20]",
    "redis": rb"(?i)\*\d+\r\n(\$5\r\nHELLO\r\n\$1\r\n\d\r\n)?\$4\r\nAUTH\r\n",
    "mongodb": rb".*(saslSupportedMechs|speculativeAuthenticate)\0",
}


def protocol_of(greeting: bytes) -> str | None:
    return next((name for name, pattern in _GREETINGS.items() if re.match(pattern, greeting, re.DOTALL)), None)


def is_tls(greeting: bytes) -> bool:
    return greeting.startswith((b"\x16\x03\x01", b"\x16\x03\x03"))


def has_password(protocol: str, greeting: bytes) -> bool:
    return protocol in _PASSWORDS and re.match(_PASSWORDS[protocol], greeting, re.DOTALL) is not None


def postgres_names(greeting: bytes) -> dict[str, str]:
    words = greeting[8:].decode(errors="replace").split("\0")
    return dict(zip(words[::2], words[1::2], strict=False))
