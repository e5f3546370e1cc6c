"""Makes the call of another test, from its address and its arguments."""

import inspect
import json
from importlib import import_module
from typing import Any
from urllib.parse import unquote

from ..tool.serving import Response
from . import queues, surroundings
from .offer import response_to_error
from .queues import rq


def send(address: str, body: bytes | None) -> Response:
    module, path, *retries = unquote(address).split(":")
    try:
        callee: Any = import_module(module)
        for name in path.split("."):
            callee = getattr(callee, name)
        function = queues.function_of(callee) or callee
        fields = json.loads(body or b"{}")
        if inspect.iscoroutinefunction(function):
            return _send_async(function, fields)
        task = rq.entry_of(callee, int(*retries)) if retries else queues.entry_of_task(callee)
        with surroundings.entered(None, commits=False):
            (task and task.repeat or function)(**fields)
    except (Exception, SystemExit) as error:
        return response_to_error("task", error)
    return Response(200, [], b"")


def _send_async(function: Any, fields: dict[str, Any]) -> Response:
    from ..pause import in_loop

    async def respond() -> Response:
        async with surroundings.entered_async():
            await function(**fields)
        return Response(200, [], b"")

    return in_loop.serve(respond)
