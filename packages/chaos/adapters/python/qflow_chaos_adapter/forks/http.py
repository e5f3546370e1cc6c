"""As much HTTP as the tool speaks: one request for each connection, with a known length."""

from _socket import socket
from collections.abc import Iterable
from contextlib import suppress

from ..tool import run
from ..tool.serving import Request, Response

_FRAMING = ("connection", "content-length", "transfer-encoding")


def listen() -> socket:
    listener = socket()
    listener.bind((run.HOST, 0))
    listener.listen(128)
    listener.setblocking(False)
    return listener


def accept(listener: socket) -> socket | None:
    try:
        return socket(fileno=listener._accept()[0])  # type: ignore[attr-defined]
    except (BlockingIOError, ConnectionError):
        return None


def receive(link: socket, seconds: float | None = None) -> Request | None:
    """Closes the connection, and returns None, unless a whole request with the run's token arrives."""
    link.settimeout(seconds)
    with suppress(OSError, ValueError):
        data = bytearray()
        while b"\r\n\r\n" not in data:
            data += _more(link)
        head, _, body = data.partition(b"\r\n\r\n")
        first, *lines = head.decode("latin1").split("\r\n")
        method, url, _version = first.split(" ")
        headers = joined((name, value.strip()) for name, value in (line.split(":", 1) for line in lines))
        if headers.pop("x-qflow-token", None) == run.settings["token"]:
            while len(body) < int(headers.get("content-length", 0)):
                body += _more(link)
            return Request(method, url, headers, bytes(body))
    respond(link, Response(403, [], b""))
    return None


def respond(link: socket, response: Response) -> None:
    lines = [
        f"HTTP/1.1 {response.status} ",
        *(f"{name}: {value}" for name, value in response.headers if name.lower() not in _FRAMING),
        f"content-length: {len(response.body)}",
        "connection: close",
    ]
    with suppress(OSError):
        link.sendall("\r\n".join(lines).encode("latin1", "replace") + b"\r\n\r\n" + response.body)
    link.close()


def joined(fields: Iterable[tuple[str, str]]) -> dict[str, str]:
    values: dict[str, list[str]] = {}
    for name, value in fields:
        values.setdefault(name.lower(), []).append(value)
    return {name: ("; " if name == "cookie" else ", ").join(parts) for name, parts in values.items()}


def _more(link: socket) -> bytes:
    if data := link.recv(65536):
        return data
    raise ConnectionResetError
