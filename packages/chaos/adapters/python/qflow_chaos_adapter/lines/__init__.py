"""Writes down the stack of each call that a store answers with an error."""

from typing import Any


def install(settings: dict[str, Any]) -> None:
    pass
