from typing import Any

from .. import hooks
from . import wsgi


def install(webtest: Any) -> None:
    @hooks.wrap(webtest.TestRequest, "call_application")
    def observe(original: Any, request: Any, application: Any, *args: Any, **kwargs: Any) -> Any:
        return original(request, wsgi.observed(application), *args, **kwargs)
