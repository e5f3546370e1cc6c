"""The adapter of Qflow Chaos for Python. `contract.ts` has its contract."""

import json
import os

from . import launchers, lines


def install() -> None:
    settings = json.loads(os.environ["QFLOW_CHAOS_ADAPTER"])
    launchers.install()
    lines.install(settings)
    if "tests" in settings or "egress" in settings:
        from . import network

        network.install()
    if "tests" in settings:
        from . import libraries

        libraries.install()
    if "coverage" in settings:
        from . import coverage

        coverage.install(settings["coverage"])
    # The probes of coverage would compile a changed test anew, without this hook.
    if "tests" in settings:
        from . import entries

        entries.install()
