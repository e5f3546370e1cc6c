"""Sends the messages of the contract, on a bare socket, since tests mock everything above it."""

from _socket import socket
from collections.abc import Callable
from json import dumps, loads
from os import _exit, getpid
from typing import Any, NoReturn

from . import run

before_exit: list[Callable[[], None]] = []


def tell(name: str, /, **fields: object) -> Any:
    """Returns the reply, or ends the process when the run is over. A field that is None is left out."""
    body = dumps({"pid": getpid(), **{key: value for key, value in fields.items() if value is not None}})
    try:
        head, _, reply = _post(name, body).partition(b"\r\n\r\n")
    except OSError:
        _leave()
    if head.split()[1:2] != [b"200"]:
        _leave()
    return loads(reply)


def stop(cause: str, **fields: object) -> NoReturn:
    tell("stop", cause=cause, **fields)
    _leave()


def _post(name: str, body: str) -> bytes:
    # The reply to HTTP/1.0 has no chunks.
    head = (
        f"POST /{name} HTTP/1.0\r\nhost: {run.HOST}:{run.settings['port']}\r\n"
        f"x-qflow-token: {run.settings['token']}\r\n"
        f"content-type: application/json\r\ncontent-length: {len(body)}\r\n\r\n"
    )
    link = socket()
    try:
        link.settimeout(None)
        link.connect((run.HOST, run.settings["port"]))
        link.sendall((head + body).encode())
        return b"".join(iter(lambda: link.recv(65536), b""))
    finally:
        link.close()


def _leave() -> NoReturn:
    # A runner would catch SystemExit, and go on with the next test.
    try:
        for step in before_exit:
            step()
    finally:
        _exit(1)
