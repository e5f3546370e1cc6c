"""The views that a test calls with a request from a factory of Django or of DRF."""

import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from types import FunctionType, MethodType
from typing import Any

from ..clients import url_of
from ..clients.django import response_of as whole_response_of
from ..tool.project_files import file_of, is_of_project
from ..tool.serving import Request, Response, Route

_PARAMETER = re.compile(r"\(\?P<(\w+)>(?:[^()]|\([^()]*\))*\)|<(?:\w+:)?(\w+)>")
_METHODS = frozenset(("dispatch", "get", "post", "put", "patch", "delete"))


def may_be_view(callee: Any) -> bool:
    if "django.test.client" not in sys.modules:
        return False
    if type(callee) is MethodType:
        return callee.__name__ in _METHODS and hasattr(type(callee.__self__), "as_view")
    return _class_of(callee) is not None or is_of_project(file_of(callee.__module__))


def is_view(callee: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> bool:
    """The routes come last, since a test may not expect their import."""
    has_request = _request_among(args, kwargs) is not None
    return has_request and (_class_of(callee) is not None or _name_of(callee) in _templates())


def _request_among(args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    request = args[0] if args else kwargs.get("request")
    return request if issubclass(type(request), sys.modules["django.http"].HttpRequest) else None


def in_transactions(view: Any) -> Any:
    """In production the handler adds those of ATOMIC_REQUESTS."""
    from django.core.handlers.base import BaseHandler

    return BaseHandler().make_view_atomic(view)


def described(view: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> tuple[Request, Route]:
    """A test may give its request any path, so the routes name the view."""
    request = _request_among(args, kwargs)
    name = _name_of(view)
    template = _templates().get(name, name)
    values = [*args[1:], *(value for key, value in kwargs.items() if key != "request")]
    names = [*re.findall(r"{(\w+)}", template)[: len(args[1:])], *(key for key in kwargs if key != "request")]
    params = {key: str(value) for key, value in zip(names, values, strict=False) if type(value) in (str, int)}
    body = b""
    # The test may have read the stream already.
    with suppress(Exception):
        body = request.body
    headers = {"host": "localhost", "content-type": request.content_type or "text/plain"}
    path = re.sub(r"{(\w+)}", lambda found: params.get(found[1], found[1]), template)
    url = url_of(path.encode(), request.META.get("QUERY_STRING", "").encode())
    return Request(request.method or "GET", url, headers, body), Route(template=template, params=params)


def response_of(result: Any, is_whole: bool) -> Response:
    """The test's own response stays unrendered, since the test may look at that."""
    if not hasattr(result, "status_code"):
        return Response(0, [], b"")
    if not is_whole:
        return Response(result.status_code, [], b"")
    # Without the middleware a template may lack its context, and the test has not rendered it either.
    with suppress(Exception):
        return whole_response_of(result.render() if hasattr(result, "accepted_renderer") else result)
    return Response(result.status_code, list(result.items()), b"")


def status_of(error: BaseException) -> int:
    """As the handler of Django would respond."""
    statuses = {"Http404": 404, "PermissionDenied": 403, "BadRequest": 400, "SuspiciousOperation": 400}
    return next((statuses[kind.__name__] for kind in type(error).__mro__ if kind.__name__ in statuses), 500)


def _class_of(view: Any) -> Any:
    if type(view) is MethodType:
        return type(view.__self__)
    return vars(view).get("view_class") or vars(view).get("cls") if type(view) is FunctionType else None


def _name_of(view: Any) -> str:
    named = _class_of(view) or view
    name = f"{getattr(named, '__module__', '')}.{getattr(named, '__name__', '')}"
    # One class of DRF serves a list, an item and further actions.
    actions = set(getattr(view, "actions", {}).values())
    others = sorted(actions - {"list", "create", "retrieve", "update", "partial_update", "destroy"})
    return ".".join([name, *(others or (["list" if actions & {"list", "create"} else "detail"] if actions else []))])


def _templates() -> dict[str, str]:
    from django.urls import get_resolver

    try:
        return _first_routes_in(get_resolver())
    # A project may test its views without any routes.
    except Exception:
        return {}


@cache
def _first_routes_in(resolver: Any) -> dict[str, str]:
    return dict(reversed(list(_routes_in(resolver.url_patterns, "/"))))


def _routes_in(patterns: Any, prefix: str) -> Iterator[tuple[str, str]]:
    for one in patterns:
        text = _PARAMETER.sub(lambda found: f"{{{found[1] or found[2]}}}", str(one.pattern))
        template = prefix + re.sub(r"[\^$\\]|/\?|\([^()]*\)\?", "", text)
        if hasattr(one, "url_patterns"):
            yield from _routes_in(one.url_patterns, template)
        else:
            yield _name_of(one.callback), template
