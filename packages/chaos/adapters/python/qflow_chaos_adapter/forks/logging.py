"""A log file that opens late is treated as the open ones are: a fork writes nothing to it, and does not fail."""

import os
from io import FileIO, TextIOWrapper
from typing import Any

from .. import hooks


def install(logging: Any) -> None:
    @hooks.wrap_in_forks(logging.FileHandler, "_open")
    def open_nothing(_original: Any, _handler: Any) -> Any:
        return TextIOWrapper(FileIO(os.devnull, "w"), encoding="utf8")
