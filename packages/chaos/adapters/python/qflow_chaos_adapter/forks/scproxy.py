"""On macOS, urllib asks the system for its proxies, and so do requests and httpx. That call crashes a fork."""

from typing import Any

from .. import hooks
from ..tool import run


def install(scproxy: Any) -> None:
    """A fork gets the last answer that the test process got, or else that of a system without proxies."""
    answers: dict[str, Any] = {"_get_proxies": {}, "_get_proxy_settings": {"exclude_simple": False}}

    def guard(name: str) -> None:
        @hooks.wrap(scproxy, name)
        def ask(original: Any) -> Any:
            if not run.is_fork:
                answers[name] = original()
            return dict(answers[name])

    for name in answers:
        guard(name)
