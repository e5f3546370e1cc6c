"""Keeps the cases, which repeat a request many times, from touching anything but the run's own stores."""

import sys
from typing import Any

from . import connections, files, processes
from .journal import Journal


def install(journal: Journal, listening: set[object]) -> None:
    checks = {**connections.checks(listening), **files.checks(journal), **processes.checks()}

    def audit(event: str, arguments: tuple[Any, ...]) -> None:
        if event in checks:
            checks[event](*arguments)

    sys.addaudithook(audit)
