"""Tells which functions of the changed files run, for `--since`. If a commit changes `pay`, its first call appends its
file and line to a log, and the tool chooses the requests that have reached it.
"""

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
