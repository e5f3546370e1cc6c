import re
from typing import Any

from .. import hooks
from ..tool import serving
from ..tool.serving import Route
from . import template_of


def install(routing: Any) -> None:
    @hooks.wrap(routing.Router, "__call__")
    async def report_route(original: Any, router: Any, scope: Any, receive: Any, send: Any) -> None:
        served, path = serving.routed(), scope.get("path")
        is_outermost = served is not None and served.own(routing, lambda: router) is router
        try:
            await original(router, scope, receive, send)
        finally:
            # A mounted application of another framework has reported a better route.
            is_mount = scope.get("app_root_path") is not None and not hasattr(scope.get("endpoint"), "__name__")
            if served and is_outermost and "endpoint" in scope and not (is_mount and served.route):
                served.route = route_of(path, scope)


def route_of(path: str, scope: Any) -> Route:
    """The last route knows only the end of the path. Parameters of mounts and prefixes are found by their values."""
    params = {name: str(value) for name, value in scope.get("path_params", {}).items()}
    pattern = getattr(scope.get("route"), "path_regex", None)
    named: dict[str, str] = {}
    template = ""
    for slash in re.finditer("/", path):
        found = pattern and pattern.match(path[slash.start() :])
        if found and found.groupdict().items() <= params.items():
            path, template = path[: slash.start()], template_of(found, named)
            break
    for name, value in reversed(params.items()):
        found = re.fullmatch(rf"(.*)(?<!\w){re.escape(value)}(?!\w)(.*)", path)
        if found and name not in named:
            path, template = found[1], f"{{{name}}}{found[2]}{template}"
    return Route(template=path + template, params=params)
