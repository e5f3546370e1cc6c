"""tox gives its commands only the variables that it is told to pass. Its installers get no adapter."""

from typing import Any

from .. import hooks, stores
from ..guard.children import with_adapters
from ..tool import run


def install(module: Any) -> None:
    @hooks.wrap(module.ExecuteRequest, "__init__")
    def pass_variables(original: Any, request: Any, /, *args: Any, **kwargs: Any) -> None:
        original(request, *args, **kwargs)
        with hooks.fitting("tox"):
            if request.run_id.startswith("commands"):
                request.env = _completed(request.env)


def install_in_version_3(module: Any) -> None:
    @hooks.wrap(module.Action, "popen")
    def pass_variables(original: Any, action: Any, /, *args: Any, **kwargs: Any) -> Any:
        with hooks.fitting("tox"):
            if action.msg.startswith("run-test") and kwargs.get("env") is not None:
                kwargs["env"] = _completed(kwargs["env"])
        return original(action, *args, **kwargs)


def _completed(variables: dict[str, str]) -> dict[str, str]:
    """A value of tox's own settings stays."""
    addresses = [f"{run.HOST}:{store.proxied_port}" for store in stores.own]
    of_stores = {name: text for name, text in run.variables.items() if any(one in text for one in addresses)}
    return with_adapters({**of_stores, **variables})
