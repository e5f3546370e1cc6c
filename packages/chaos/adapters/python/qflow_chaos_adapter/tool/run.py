"""The settings of the run, and the place of this process in it."""

import json
import os
from typing import Any

HOST = "127.0.0.1"
# PYTHONPATH names this folder, which holds sitecustomize.py.
ADAPTER_FOLDER = os.path.dirname(os.path.dirname(os.path.dirname(__file__)))

_settings = json.loads(os.environ["QFLOW_CHAOS_ADAPTER"])
directory: str = os.path.realpath(_settings["directory"])
hosts: dict[str, Any] = _settings["hosts"]
# Each of these three parts is empty where the run has none.
settings: dict[str, Any] = _settings.get("tests", {})
egress: dict[str, Any] = _settings.get("egress", {})
coverage: dict[str, Any] = _settings.get("coverage", {})
stacks_file: str = _settings["stacksFile"]
logs = (stacks_file, egress.get("logFile"), coverage.get("logFile"))
refuses: bool = egress.get("refuses", False)
pass_file: str | None = egress.get("passFile")
# The application may clear its environment later.
variables = dict(os.environ)

is_observing: bool = settings.get("isObserving", False)
is_sandboxed: bool = settings.get("isSandboxed", False)
# Its tests may pause. In a sandbox, that may follow their observation.
is_worker = bool(settings) and (not is_observing or is_sandboxed)
# Other workers and the developer's own programs use the same files.
shares_files = is_worker and not is_sandboxed
is_fork = False
test: str | None = None
group: str | None = None
requests_under_way = 0
# The kind of the offered call that runs at present.
call_under_way: str | None = None
# The process in which the present test has begun. A child of that process inherits all these values.
test_pid = 0


def relative(text: str) -> str:
    return text.replace(directory + os.sep, "")
