from typing import Any

from .. import hooks
from ..tool import serving
from ..tool.serving import Route
from .starlette import route_of


def install(module: Any) -> None:
    @hooks.wrap(module.ASGIRouter, "__call__")
    async def report_route(original: Any, router: Any, scope: Any, receive: Any, send: Any) -> None:
        served, path = serving.routed(), scope["path"]
        is_outermost = served is not None and served.own(module, lambda: scope) is scope
        try:
            await original(router, scope, receive, send)
        finally:
            # All paths below a mount would pass for one endpoint.
            if is_outermost and "route_handler" in scope and not getattr(scope["route_handler"], "is_mount", False):
                serving.report_route(_route_of(path, scope))


def _route_of(path: str, scope: Any) -> Route:
    by_values = route_of(path, scope)
    # Earlier versions have no template in their scope.
    if not scope.get("path_template"):
        return by_values
    root = scope.get("root_path", "").rstrip("/")
    return Route(template=(root if path.startswith(root) else "") + scope["path_template"], params=by_values["params"])


def report_errors(module: Any) -> None:
    """Litestar answers every exception itself, so none reaches its client."""
    from litestar.exceptions import HTTPException

    @hooks.wrap_in_forks(module.ExceptionHandlerMiddleware, "default_http_exception_handler")
    def report_error(original: Any, middleware: Any, request: Any, exc: Exception) -> Any:
        response = original(middleware, request, exc)
        if response.status_code == 500 and not isinstance(exc, HTTPException):
            serving.report_error(exc)
        return response
