"""No thread survives a fork, so AnyIO has to forget its workers. Later versions do so themselves."""

from contextlib import suppress
from typing import Any

from .. import hooks


def install(backend: Any) -> None:
    if hasattr(backend, "_reset_threadpool_after_fork"):
        return

    @hooks.in_revived_loop
    def forget_workers() -> None:
        for workers in (backend._threadpool_idle_workers, backend._threadpool_workers):
            with suppress(LookupError):
                workers.get().clear()
