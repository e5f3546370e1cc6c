"""The adapter of Qflow Chaos for Python. It runs inside the user's process, and uses only the standard library.

Under `qflow-chaos test -- pytest`, sitecustomize.py calls `install`. The adapter then tells the tool of each request
of a test, and pauses the test while the tool repeats that request under faults. Start reading at `pause`.
`messages.ts` has the messages, `libraries.py` the hooks, and `.importlinter` the layers.
"""

from . import launchers
from .lines import drivers
from .tool import run


def install() -> None:
    launchers.install()
    drivers.install()
    if run.settings or run.egress:
        from . import network

        network.install()
    if run.settings:
        from . import libraries

        libraries.install()
    if run.coverage:
        from . import coverage

        coverage.install(run.coverage)
    # The probes of coverage would compile a changed test anew, without this hook.
    if run.settings:
        from . import entries

        entries.install()
