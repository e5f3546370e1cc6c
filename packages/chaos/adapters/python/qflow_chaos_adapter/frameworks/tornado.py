from typing import Any
from urllib.parse import unquote
from weakref import WeakKeyDictionary

from .. import hooks
from ..tool import serving
from ..tool.serving import Route
from . import template_of

routes: WeakKeyDictionary[Any, Route] = WeakKeyDictionary()


def install(web: Any) -> None:
    from tornado.routing import PathMatches

    # Nested routers all see the whole path, so the last match is the closest.
    @hooks.wrap(PathMatches, "match")
    def remember_route(original: Any, matcher: Any, request: Any) -> Any:
        arguments = original(matcher, request)
        if arguments is not None and (found := matcher.regex.match(request.path)):
            params: dict[str, str] = {}
            template = template_of(found, params)
            routes[request] = Route(template=template, params={name: unquote(one) for name, one in params.items()})
        return arguments

    @hooks.wrap(web.RequestHandler, "_execute")
    async def report_route(original: Any, handler: Any, /, *args: Any, **kwargs: Any) -> Any:
        serving.report_route(routes.get(handler.request))
        return await original(handler, *args, **kwargs)

    @hooks.wrap_in_forks(web.RequestHandler, "_handle_request_exception")
    def report_error(original: Any, handler: Any, error: BaseException) -> None:
        if not isinstance(error, web.HTTPError | web.Finish):
            serving.report_error(error)
        original(handler, error)
