"""Tells the tool which addresses belong to Testcontainers, so that a worker may reach them."""

from typing import Any

from .. import hooks, tool
from ..tool import run
from . import connections


def install_in_client(module: Any) -> None:
    @hooks.wrap(module.DockerClient, "__init__")
    def open_client(original: Any, /, *args: Any, **kwargs: Any) -> None:
        with connections.managing_containers():
            original(*args, **kwargs)

    @hooks.wrap(module.DockerClient, "port")
    def published_port(original: Any, /, *args: Any, **kwargs: Any) -> Any:
        port = original(*args, **kwargs)
        if not run.is_fork:
            tool.tell("dial", target=f"localhost:{port}", isOfContainers=True)
        return port
