"""Follows the timer thread of pytest-timeout. Its other method uses the alarm, which every pause suspends."""

from typing import Any

from pluggy import HookimplMarker

from ..tool import timeouts

_hook = HookimplMarker("pytest")


class TimeoutPlugin:
    @_hook(optionalhook=True, tryfirst=True)
    def pytest_timeout_set_timer(self, item: Any, settings: Any) -> None:
        plugins = item.config.hook
        if settings.method == "thread":
            timeouts.running[__name__] = timeouts.Timer(
                settings.timeout,
                cancel=lambda: plugins.pytest_timeout_cancel_timer(item=item),
                start=lambda left: plugins.pytest_timeout_set_timer(
                    item=item, settings=settings._replace(timeout=left)
                ),
            )

    @_hook(optionalhook=True, tryfirst=True)
    def pytest_timeout_cancel_timer(self) -> None:
        timeouts.running.pop(__name__, None)
