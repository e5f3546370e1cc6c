"""A case sends several requests to one fork. Each gets the answers that a mock had left at the pause."""

from collections.abc import Iterator
from itertools import tee
from typing import Any

from ..hooks.originals import RLock
from ..tool import serving

_lock = RLock()
_left: dict[object, Iterator[Any]] = {}


def install(module: Any) -> None:
    """The module takes its answers with `next`, and a global hides the built-in function."""
    module.next = _next_answer


def _next_answer(answers: Iterator[Any], *default: Any) -> Any:
    served = serving.current.get()
    if served is None:
        return next(answers, *default)
    with _lock:
        return next(served.own(answers, lambda: _copy_of(answers)), *default)


def _copy_of(answers: Iterator[Any]) -> Iterator[Any]:
    # The iterator of a mock has no __iter__.
    _left[answers], copy = tee(_left.get(answers, iter(answers.__next__, object())))
    return copy
