from typing import Any

from .. import hooks
from . import queued, report_job


def install(api: Any) -> None:
    @hooks.wrap_in_forks(api.Huey, "enqueue")
    def skip(_original: Any, huey: Any, task: Any) -> Any:
        name = f"{type(task).__module__}.{type(task).__name__}"
        report_job(name)
        if isinstance(task, api.Task) and not task.eta:
            queued.keep(name, queued.Job("huey", (task,), *task.data))
        return api.Result(huey, task) if huey.results else None
