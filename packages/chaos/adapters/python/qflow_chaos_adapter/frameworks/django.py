from contextlib import suppress
from typing import Any

from .. import hooks
from ..tool import serving
from ..tool.serving import Route
from . import template_of


def install(base: Any) -> None:
    from django.core.handlers import exception

    @hooks.wrap(base.BaseHandler, "resolve_request")
    def report_route(original: Any, handler: Any, request: Any) -> Any:
        match = original(handler, request)
        if serving.routed():
            serving.report_route(_route_of(match, request.path_info, request.path.removesuffix(request.path_info)))
        return match

    @hooks.in_snapshot
    def compile_routes() -> None:
        """Each fork would do this anew at its first `reverse`, which takes longer than most requests."""
        from django.urls import get_resolver

        # An import of the routes may call a store, which only a fork may do.
        with suppress(Exception):
            if "url_patterns" in vars(resolver := get_resolver()):
                resolver._populate()

    @hooks.wrap_in_forks(exception, "handle_uncaught_exception")
    def report_error(original: Any, request: Any, resolver: Any, exc_info: Any) -> Any:
        serving.report_error(exc_info[1])
        return original(request, resolver, exc_info)


def route_at(path: str, prefix: str) -> Route | None:
    from django.urls import resolve

    try:
        match = resolve(path)
    # The test's own request will meet the same error.
    except Exception:
        return None
    return _route_of(match, path, prefix)


def _route_of(match: Any, path: str, prefix: str) -> Route | None:
    route, rest = Route(template=f"{prefix.rstrip('/')}/", params={}), path[1:]
    with hooks.fitting("django"):
        for step in match.tried[-1]:
            found = step.pattern.regex.search(rest)
            if found is None:
                return None
            route["template"] += template_of(found, route["params"])
            rest = rest[found.end() :]
    route["template"] += rest
    return route
