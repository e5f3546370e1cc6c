from typing import Any

from .. import hooks
from . import report, report_job, report_use


def report_mail(locmem: Any) -> None:
    @hooks.wrap_in_forks(locmem.EmailBackend, "send_messages")
    def send(original: Any, backend: Any, *args: Any, **kwargs: Any) -> Any:
        count = original(backend, *args, **kwargs)
        for _ in range(count):
            report("mail", "django.core.mail")
        return count


def drop_error_mail(log: Any) -> None:
    """The mail about a 500 is no effect of the request."""
    hooks.wrap_in_forks(log.AdminEmailHandler, "emit")(lambda *_: None)


def report_cache(locmem: Any) -> None:
    @hooks.wrap_in_forks(locmem.LocMemCache, "make_key")
    def use(original: Any, *args: Any, **kwargs: Any) -> Any:
        report_use("cache", "django.core.cache")
        return original(*args, **kwargs)


def report_immediate_tasks(module: Any) -> None:
    @hooks.wrap_in_forks(module.ImmediateBackend, "_execute_task")
    def skip(_original: Any, _backend: Any, result: Any) -> None:
        report_job(result.task.module_path)


def report_dummy_tasks(module: Any) -> None:
    @hooks.wrap_in_forks(module.DummyBackend, "enqueue")
    def enqueue(original: Any, backend: Any, task: Any, *args: Any, **kwargs: Any) -> Any:
        report_job(task.module_path)
        return original(backend, task, *args, **kwargs)
