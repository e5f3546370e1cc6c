"""A fork needs new connections to the stores, so there the guard takes the place of pytest-socket."""

from typing import Any

from .. import hooks


def install(plugin: Any) -> None:
    hooks.in_snapshot(plugin.enable_socket)
    hooks.in_snapshot(lambda: hooks.replace(plugin._true_socket, connect=plugin._true_connect))
