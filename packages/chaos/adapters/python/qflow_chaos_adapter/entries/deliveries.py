"""Stands in for the worker of a queue, as `QUEUES` of the tool describes it.

Each call of a case is one delivery. A task that finds a lock taken may raise `self.retry(countdown=60)`. The response
then says that its message comes again, and the tool delivers that once the other run or the fault is over.
"""

from collections.abc import Callable
from typing import Any

from ..hooks import is_instance
from ..tool import run, serving

_QUEUES = run.settings["queues"]


class Message:
    """Each queue has its own subclass. An object lasts through the retries of one message."""

    def run(self, /, *args: Any, **kwargs: Any) -> object:
        raise NotImplementedError

    def is_retried(self, error: Exception) -> bool:
        """Also counts that retry."""
        raise NotImplementedError

    def expects(self, error: Exception) -> bool:
        """Whether the options of its task declare this exception to be no crash."""
        return False


class Unfinished(Exception):
    """Ends a delivery whose exception is no crash."""

    def __init__(self, error: Exception, comes_again: bool) -> None:
        self.error, self.comes_again = error, comes_again


def signal_of(value: object) -> dict[str, Any]:
    """Returns the `Signal` that an exception or a result is, or an empty one."""
    signals = (signal for queue in _QUEUES.values() for signal in queue["signals"])
    return next((signal for signal in signals if _is_signal(value, signal)), {})


def meaning_of(value: object) -> str | None:
    return signal_of(value).get("means")


def _is_signal(value: object, signal: dict[str, Any]) -> bool:
    module, _, name = signal["type"].rpartition(".")
    if not is_instance(value, module, name):
        return False
    return "having" not in signal or getattr(value, signal["having"][0], None) == signal["having"][1]


def outlasts_crash(queue: str, option: Callable[[str], object]) -> bool:
    """`option` gives a setting of the task by its name."""
    condition = _QUEUES[queue]["afterCrash"]
    return any(map(option, condition["options"])) if condition["options"] else bool(condition["isDefault"])


_waiting: dict[str, Message] = {}


def delivery_of(new_message: Callable[[str], Message]) -> Callable[..., None]:
    """Returns the function that cases call in place of a task. `new_message` takes an id."""

    def deliver(*args: Any, **kwargs: Any) -> None:
        served = serving.current.get()
        assert served is not None
        message = _waiting.pop(served.message_id, None) or new_message(served.message_id)
        try:
            message.run(*args, **kwargs)
        except Exception as error:
            if meaning_of(error) != "skipped" and message.is_retried(error):
                _waiting[served.message_id] = message
                raise Unfinished(error, comes_again=True) from error
            if message.expects(error):
                raise Unfinished(error, comes_again=False) from error
            raise

    return deliver
