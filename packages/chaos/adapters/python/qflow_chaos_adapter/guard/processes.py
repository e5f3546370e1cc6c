"""Refuses other programs. A plain fork is allowed: it inherits the guard, and dies with its process group."""

from os import fsdecode
from typing import Any

from .. import hooks
from .refusal import refuse


def checks() -> dict[str, hooks.Function]:
    return {
        **dict.fromkeys(("subprocess.Popen", "os.exec", "os.posix_spawn"), lambda program, *_: _refuse(program)),
        # The command itself may hold data.
        "os.system": lambda _: _refuse("sh"),
    }


def guard_multiprocessing(util: Any) -> None:
    """This way to start a program has no audit event."""
    hooks.wrap_in_forks(util, "spawnv_passfds")(lambda _original, program, *_: _refuse(program))


def _refuse(program: str | bytes) -> None:
    refuse("process", fsdecode(program).rpartition("/")[2])
