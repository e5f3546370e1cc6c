"""The adapter of Qflow Chaos for Python. `contract.ts` has its contract."""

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
