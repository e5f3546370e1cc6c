"""Puts the standard loop in the place of uvloop, which cannot run in a fork, and connects past every hook."""

import asyncio
from typing import Any

from .. import hooks


def install(uvloop: Any) -> None:
    hooks.replace(uvloop, Loop=type("Loop", (asyncio.SelectorEventLoop,), {}))
