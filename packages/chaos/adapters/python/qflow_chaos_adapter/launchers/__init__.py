"""Keeps the adapter in programs that a launcher starts. Python runs only the first sitecustomize.py, so when
opentelemetry-instrument puts its own folder first in PYTHONPATH, the adapter moves back to the front.
"""

import os
from functools import wraps
from typing import Any

from ..tool.run import ADAPTER_FOLDER


def install() -> None:
    execv, execve = os.execv, os.execve

    # The other functions of this family call these two.
    @wraps(execv)
    def replace_process(*args: Any) -> Any:
        stay_first(os.environ)
        return execv(*args)

    @wraps(execve)
    def replace_process_with(path: Any, argv: Any, env: Any) -> Any:
        stay_first(variables := dict(env))
        return execve(path, argv, variables)

    vars(os).update(execv=replace_process, execve=replace_process_with)


def stay_first(variables: Any) -> None:
    """The adapter's sitecustomize.py runs the next one, so the launcher loses nothing."""
    folders = str(variables.get("PYTHONPATH", "")).split(os.pathsep)
    if ADAPTER_FOLDER in folders[1:]:
        variables["PYTHONPATH"] = os.pathsep.join(
            [ADAPTER_FOLDER, *(folder for folder in folders if folder != ADAPTER_FOLDER)]
        )
