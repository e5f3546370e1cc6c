"""Talks to the tool: `tell("begin", test=name, file=file)` posts that message of the contract, and returns the reply.
It uses a bare socket, since tests mock everything above that. `run` has the settings.
"""

from _socket import socket
from collections.abc import Callable
from json import dumps, loads
from os import _exit, getpid
from typing import Any, NoReturn

from . import run

before_exit: list[Callable[[], None]] = []
# By pid, since a fork must not share one. A new connection for each message would double the time of short tests.
_spare_links: dict[int, list[socket]] = {}


def tell(name: str, /, **fields: object) -> Any:
    """Returns the reply, or ends the process when the run is over. A field that is None is left out."""
    body = dumps({"pid": getpid(), **{key: value for key, value in fields.items() if value is not None}})
    try:
        return loads(_post(name, body))
    except OSError:
        _leave()


def stop(cause: str, **fields: object) -> NoReturn:
    tell("stop", cause=cause, **fields)
    _leave()


def _post(name: str, body: str) -> bytes:
    """Returns the body of the reply. Raises OSError unless that is a success."""
    head = (
        f"POST /{name} HTTP/1.1\r\nhost: {run.HOST}:{run.settings['port']}\r\n"
        f"x-qflow-token: {run.settings['token']}\r\n"
        f"content-type: application/json\r\ncontent-length: {len(body)}\r\n\r\n"
    )
    spare = _spare_links.setdefault(getpid(), [])
    try:
        link = spare.pop()
    except IndexError:
        link = socket()
        link.settimeout(None)
        link.connect((run.HOST, run.settings["port"]))
    try:
        link.sendall((head + body).encode())
        reply = _receive(link)
    # A test's timeout may interrupt the wait, and the late reply would pass for the next.
    except BaseException:
        link.close()
        raise
    spare.append(link)
    return reply


def _receive(link: socket) -> bytes:
    data = b""
    while chunk := link.recv(65536):
        data += chunk
        head, end, body = data.partition(b"\r\n\r\n")
        if not end:
            continue
        if head.split()[1:2] != [b"200"]:
            break
        if len(body) >= int(head.lower().partition(b"content-length:")[2].split()[0]):
            return body
    raise ConnectionResetError


def _leave() -> NoReturn:
    # The files that these steps put back are no writes of a test.
    run.test = None
    # A runner would catch SystemExit, and go on with the next test.
    try:
        for step in before_exit:
            step()
    finally:
        _exit(1)
