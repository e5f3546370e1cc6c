from typing import Any

from .. import hooks
from . import patches


def install(module: Any) -> None:
    @hooks.wrap(module.MonkeyPatch, "setattr")
    def remember(original: Any, monkeypatch: Any, *args: Any, **kwargs: Any) -> None:
        original(monkeypatch, *args, **kwargs)
        with hooks.fitting("_pytest"):
            target, attribute, _ = monkeypatch._setattr[-1]
        patches.add(target, attribute, getattr(target, "__dict__", {}).get(attribute))
