"""Reports the parts of the application that its tests replace, and that cases therefore do not test. If a test patches
`stripe.Charge.create`, each request of a case gets the answers that the mock had left at the pause, and the tool
hears its name.
"""

from .. import tool
from ..tool import serving

_reported: set[tuple[str, str]] = set()


def report(kind: str, name: str) -> None:
    tool.tell("replaced", kind=kind, name=name)


def report_job(name: str) -> None:
    served = serving.current.get()
    if served is not None and served.retry_job == name:
        served.has_enqueued_retry = True
    else:
        report("job", name)


def report_once(kind: str, name: str) -> None:
    if serving.current.get() is not None and (kind, name) not in _reported:
        _reported.add((kind, name))
        report(kind, name)
