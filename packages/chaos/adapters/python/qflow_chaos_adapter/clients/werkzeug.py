from typing import Any

from .. import hooks
from . import wsgi


def install(module: Any) -> None:
    @hooks.wrap(module, "run_wsgi_app")
    def observe(original: Any, app: Any, *args: Any, **kwargs: Any) -> Any:
        # Werkzeug also converts its responses and HTTP errors with this function.
        is_response = isinstance(app, Exception) or hasattr(app, "status_code")
        return original(app if is_response else wsgi.observed(app), *args, **kwargs)
