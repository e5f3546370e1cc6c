"""A child without an adapter, such as a browser, claims no port. Only Linux shows its listeners."""

from collections.abc import Iterator
from contextlib import suppress
from os import listdir, readlink

_LISTENING = "0A"


def is_port_of_child(port: object) -> bool:
    opened = set()
    for path in (path for pid in _descendants_of("self") for path in _paths_in(f"/proc/{pid}/fd")):
        with suppress(OSError):
            opened.add(readlink(path))
    return bool(opened) and any(
        words[3] == _LISTENING and int(words[1][-4:], 16) == port and f"socket:[{words[9]}]" in opened
        for words in map(str.split, (_text_of("/proc/net/tcp") + _text_of("/proc/net/tcp6")).splitlines())
    )


def _descendants_of(pid: str) -> Iterator[str]:
    for thread in _paths_in(f"/proc/{pid}/task"):
        for child in _text_of(f"{thread}/children").split():
            yield child
            yield from _descendants_of(child)


def _paths_in(folder: str) -> list[str]:
    with suppress(OSError):
        return [f"{folder}/{name}" for name in listdir(folder)]
    return []


def _text_of(path: str) -> str:
    with suppress(OSError), open(path, encoding="ascii") as file:
        return file.read()
    return ""
