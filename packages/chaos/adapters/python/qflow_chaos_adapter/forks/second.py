"""A second fork of the snapshot, which shares no memory with the first. It starts only when a request knocks."""

from _socket import socket
from collections.abc import Callable
from typing import Protocol

from . import http


class Worker(Protocol):
    news: int

    def read_news(self) -> None: ...

    def kill(self) -> None: ...


class SecondProcess:
    def __init__(self, start: Callable[[socket], Worker]) -> None:
        self.listener = http.listen()
        self.port: int = self.listener.getsockname()[1]
        self._start = start
        self._worker: Worker | None = None

    @property
    def watched(self) -> int:
        """The snapshot calls `attend` when this descriptor is readable."""
        return self.listener.fileno() if self._worker is None else self._worker.news

    def attend(self) -> None:
        if self._worker is None:
            self._worker = self._start(self.listener)
        else:
            self._worker.read_news()

    def kill(self) -> bool:
        """Returns whether it has run."""
        worker, self._worker = self._worker, None
        if worker is not None:
            worker.kill()
        return worker is not None
