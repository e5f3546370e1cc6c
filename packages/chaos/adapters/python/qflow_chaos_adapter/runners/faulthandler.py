from typing import Any

from .. import hooks
from ..tool import timeouts


def install(faulthandler: Any) -> None:
    cancel = faulthandler.cancel_dump_traceback_later

    @hooks.wrap(faulthandler, "dump_traceback_later")
    def follow(start: Any, timeout: float, *args: Any, **kwargs: Any) -> None:
        start(timeout, *args, **kwargs)
        timeouts.running[__name__] = timeouts.Timer(timeout, cancel, lambda left: start(left, *args, **kwargs))

    @hooks.wrap(faulthandler, "cancel_dump_traceback_later")
    def forget(original: Any) -> None:
        timeouts.running.pop(__name__, None)
        original()
