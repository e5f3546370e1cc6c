from typing import Any

from .. import hooks
from . import report_job


def install(api: Any) -> None:
    @hooks.wrap_in_forks(api.Huey, "enqueue")
    def skip(_original: Any, huey: Any, task: Any) -> Any:
        report_job(f"{type(task).__module__}.{type(task).__name__}")
        return api.Result(huey, task) if huey.results else None
