"""Reports the parts of the application that its tests replace, and that cases therefore do not test. If a test patches
`stripe.Charge.create`, each request of a case gets the answers that the mock had left at the pause, and the tool
hears its name.
"""

from collections import Counter

from .. import tool
from ..tool import serving

# A tried fix must not hold a lock over a mock, so the tool needs the times of more calls than the first.
_MOST_REPORTS = 10

_reported: Counter[tuple[str, str]] = Counter()


def report(kind: str, name: str) -> None:
    tool.tell("replaced", kind=kind, name=name)


def report_job(name: str) -> None:
    served = serving.current.get()
    if served is not None and served.retry_job == name:
        served.has_enqueued_retry = True
    else:
        report("job", name)


def report_use(kind: str, name: str) -> None:
    if serving.current.get() is not None and _reported[kind, name] < _MOST_REPORTS:
        _reported[kind, name] += 1
        report(kind, name)
