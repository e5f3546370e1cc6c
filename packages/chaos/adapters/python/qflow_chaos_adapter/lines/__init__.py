"""Writes down the stack of each call that a store answers with an error."""

from typing import Any

from . import drivers
from .stacks_file import StacksFile


def install(settings: dict[str, Any]) -> None:
    drivers.install(StacksFile(settings["stacksFile"], is_in_tests="tests" in settings))
