"""For Python 3.12 and newer, where the code of unchanged files causes only one event."""

import sys
from types import CodeType
from typing import Any

from .log import Log, is_function

# The other numbers are meant for debuggers, coverage.py, profilers and optimizers.
_TOOL = 4


def install(log: Log) -> None:
    monitoring: Any = vars(sys)["monitoring"]
    disable = monitoring.DISABLE

    def on_start(code: CodeType, _offset: int) -> object:
        file = log.load(code.co_filename)
        if file is None or not is_function(code):
            return disable
        log.begin(file, code.co_firstlineno)
        return None

    monitoring.use_tool_id(_TOOL, "qflow-chaos")
    monitoring.register_callback(_TOOL, monitoring.events.PY_START, on_start)
    monitoring.set_events(_TOOL, monitoring.events.PY_START)
