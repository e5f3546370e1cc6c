"""The management commands of Django."""

import sys
from functools import partial
from typing import Any

from .. import hooks
from ..tool.project_files import file_of, is_library
from .offer import Entry, offered


def command_of(module: str, owner: Any) -> str | None:
    """Returns the command to which a function belongs. `owner` is the object of a method."""
    for name in (type(owner).__module__, module):
        package, _, command = name.rpartition(".")
        if package.endswith(".management.commands") and hasattr(sys.modules[name], "Command"):
            return command
    return None


def install(management: Any) -> None:
    @hooks.wrap(management, "call_command")
    def call(original: Any, command: Any, /, *args: Any, **options: Any) -> Any:
        module = management.get_commands().get(command) if isinstance(command, str) else type(command).__module__
        # Django itself calls `migrate` and `flush` for the tests, and a project may have replaced these.
        is_of_set_up = sys._getframe(2).f_globals["__name__"].startswith("django.")
        if is_of_set_up or is_library(file_of(module)):
            return original(command, *args, **options)
        name = command if isinstance(command, str) else str(module).rpartition(".")[2]
        entry = Entry("command", name, address=f"{__name__}:by_name.{name}", described_by=_arguments)
        return offered(entry, partial(original, command), args, options)


def _arguments(*args: Any, **options: Any) -> None:
    """Has the signature of every command."""


class _ByName:
    def __getattr__(self, name: str) -> Any:
        return partial(sys.modules["django.core.management"].call_command, name)


# The address of each command leads here.
by_name = _ByName()
