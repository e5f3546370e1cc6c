import re
from typing import Any

from .. import hooks
from ..tool import serving
from ..tool.serving import Route

_PARAMETER = re.compile(r"<(?:\w+(?:\(.*?\))?:)?(\w+)>")


def install(routing: Any) -> None:
    @hooks.wrap(routing.MapAdapter, "match")
    def report_route(
        original: Any,
        urls: Any,
        path_info: Any = None,
        method: Any = None,
        return_rule: bool = False,
        *args: Any,
        **kwargs: Any,
    ) -> Any:
        rule, values = original(urls, path_info, method, True, *args, **kwargs)
        if serving.routed():
            serving.report_route(_route_of(urls, rule, values))
        return rule if return_rule else rule.endpoint, values


def route_in(application: Any, environ: dict[str, Any]) -> Route | None:
    try:
        urls = application.url_map.bind_to_environ(environ)
        return _route_of(urls, *urls.match(return_rule=True))
    # Not every application has such a map, and a converter may need the context of a request.
    except Exception:
        return None


def _route_of(urls: Any, rule: Any, values: dict[str, object]) -> Route:
    return Route(
        template=urls.script_name.rstrip("/") + _PARAMETER.sub(r"{\1}", rule.rule),
        params={name: str(values[name]) for name in _PARAMETER.findall(rule.rule)},
    )
