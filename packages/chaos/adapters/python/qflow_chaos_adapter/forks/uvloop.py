"""Gives the tests the standard loop. uvloop cannot run in a fork, and it connects past every hook."""

import asyncio
from typing import Any

from .. import hooks


def install(uvloop: Any) -> None:
    hooks.replace(uvloop, Loop=type("Loop", (asyncio.SelectorEventLoop,), {}))
