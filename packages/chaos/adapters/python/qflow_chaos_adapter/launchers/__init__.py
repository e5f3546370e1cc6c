"""Python runs only the first sitecustomize.py, and launchers such as opentelemetry-instrument put their own first."""

import os
from functools import wraps
from typing import Any

_FOLDER = os.path.dirname(os.path.dirname(os.path.dirname(__file__)))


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
    if _FOLDER in folders[1:]:
        variables["PYTHONPATH"] = os.pathsep.join([_FOLDER, *(folder for folder in folders if folder != _FOLDER)])
