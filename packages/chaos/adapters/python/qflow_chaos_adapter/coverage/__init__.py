"""Tells which functions of the changed files run."""

import sys
from typing import Any

from .log import Log


def install(settings: dict[str, Any]) -> None:
    log = Log(settings)
    try:
        log.map_state()
        if sys.version_info >= (3, 12):
            from . import monitoring

            monitoring.install(log)
        else:
            from . import probes

            probes.install(log)
    except Exception:
        log.go_blind()
