from typing import Any

from .. import hooks
from ..tool import serving


def install(flask: Any) -> None:
    applications = hooks.instances(flask.Flask)

    @hooks.in_snapshot
    def handle_errors_as_in_production() -> None:
        for application in applications():
            application.config.update(PROPAGATE_EXCEPTIONS=False, PRESERVE_CONTEXT_ON_EXCEPTION=False)

    @hooks.wrap_in_forks(flask.Flask, "log_exception")
    def report_error(original: Any, application: Any, *args: Any, **kwargs: Any) -> None:
        exc_info = args[-1] if args else kwargs["exc_info"]
        if isinstance(exc_info, tuple) and exc_info[1] is not None:
            serving.report_error(exc_info[1])
        original(application, *args, **kwargs)
