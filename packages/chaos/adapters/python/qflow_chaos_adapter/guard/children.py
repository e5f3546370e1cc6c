"""A child with an environment of its own would connect past the adapters."""

import os
from json import dumps
from typing import Any

from .. import hooks
from ..tool import run

_PRELOAD = "--require=" + dumps(os.path.join(os.path.dirname(run.ADAPTER_FOLDER), "node.cjs"), ensure_ascii=False)


def install(subprocess: Any) -> None:
    @hooks.wrap(subprocess.Popen, "__init__")
    def start(original: Any, /, *args: Any, **kwargs: Any) -> None:
        if kwargs.get("env") is not None and kwargs.get("user") is None:
            kwargs["env"] = with_adapters({os.fsdecode(key): os.fsdecode(one) for key, one in kwargs["env"].items()})
        original(*args, **kwargs)


def with_adapters(variables: dict[str, str]) -> dict[str, str]:
    for name in ("QFLOW_CHAOS_ADAPTER", "NODE_EXTRA_CA_CERTS"):
        if name in run.variables:
            variables.setdefault(name, run.variables[name])
    for name, part, separator in (("PYTHONPATH", run.ADAPTER_FOLDER, os.pathsep), ("NODE_OPTIONS", _PRELOAD, " ")):
        if part in run.variables.get(name, "") and part not in variables.get(name, ""):
            variables[name] = separator.join(filter(None, (part, variables.get(name))))
    return variables
