"""gRPC connects in native code. A refused channel gets a target that cannot exist, so that only its calls fail."""

import os
import re
from typing import Any

from .. import hooks
from ..tool import run
from . import connections

_TARGET = re.compile(r"(?:[\w-]+://[^/]*/|dns:|ipv[46]:)?\[?(.*?)\]?(?::(\d+))?", re.DOTALL)


def install(module: Any) -> None:
    @hooks.wrap(module.Channel, "__init__")
    def open_channel(original: Any, channel: Any, /, target: Any, options: Any, *args: Any, **kwargs: Any) -> None:
        try:
            if str(target).startswith(("unix:", "unix-abstract:")):
                connections.check_machine_socket(str(target).removeprefix("unix:"), is_native=True)
            elif (parts := _TARGET.fullmatch(str(target))) and (
                port := connections.lead(parts[1], int(parts[2] or 443), is_native=True)
            ):
                target, options = f"{run.HOST}:{port}", (*options, ("grpc.default_authority", parts[1]))
        except ConnectionRefusedError:
            target = f"unix:{os.devnull}/refused-by-qflow-chaos"
        original(channel, target, options, *args, **kwargs)
