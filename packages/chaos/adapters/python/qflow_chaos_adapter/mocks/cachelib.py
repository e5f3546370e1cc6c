"""Flask-Caching keeps its simple cache in this class."""

from typing import Any

from .. import hooks
from . import report_use


def install(module: Any) -> None:
    @hooks.wrap_in_forks(module.SimpleCache, "get", "set", "add", "delete")
    def use(original: Any, *args: Any, **kwargs: Any) -> Any:
        report_use("cache", "cachelib.SimpleCache")
        return original(*args, **kwargs)
