import inspect
from copy import copy, deepcopy
from typing import Any
from weakref import WeakKeyDictionary

from ... import hooks
from ..deliveries import Message, meaning_of
from ..offer import Entry
from . import entry_in, entry_makers, run_as

# By the `delay` that each has added to its function. Outer decorators copy that attribute.
_decorators: WeakKeyDictionary[Any, Any] = WeakKeyDictionary()
_HAS_CHOSEN_ID = "_qflow_chaos_has_chosen_id"


class Retry(Exception):
    """Stands for the result of that name."""


class _Message(Message):
    def __init__(self, function: Any, job: Any, message_id: str) -> None:
        self._function, self._job = function, copy(job)
        self._job.meta = deepcopy(job.meta)
        # A test that chooses the id may have stored it for the job.
        if not getattr(job, _HAS_CHOSEN_ID, False):
            self._job._id = message_id
        # Redis does not hold this job.
        self._job.save_meta = lambda: None

    def run(self, /, *args: Any, **kwargs: Any) -> None:
        self._job._execute = lambda: self._function(*args, **kwargs)
        result = self._job.perform()
        if meaning_of(result) == "later":
            raise Retry(result)

    def is_retried(self, error: Exception) -> bool:
        job = self._job
        if isinstance(error, Retry):
            job.number_of_retries = (job.number_of_retries or 0) + 1
            return bool(job.number_of_retries <= error.args[0].max)
        if not job.retries_left:
            return False
        job.retries_left -= 1
        return True


def _entry_of_job(function: Any, job: Any) -> Entry | None:
    is_async = inspect.iscoroutinefunction(function)
    new_message = None if is_async else lambda message_id: _Message(function, job, message_id)
    entry = entry_in("rq", function, lambda _: job.retries_left, new_message)
    if entry is None or entry.address is None:
        return entry
    # Any function can be a job, so the address has to say that, with the number of retries.
    return entry._replace(address=f"{entry.address}:{job.retries_left or 0}")


def entry_of(function: Any, retries: int | None = None) -> Entry | None:
    """For a function that no job calls at present. Its options are those of `@job`, where it has that."""
    from redis import Redis
    from rq.job import Job

    decorator = _decorators.get(function.delay) if hasattr(function, "delay") else None
    # A client connects only at its first command.
    job = Job(connection=getattr(decorator, "connection", None) or Redis())
    job.meta = getattr(decorator, "meta", None) or {}
    job.retries_left = retries or getattr(getattr(decorator, "retry", None), "max", None)
    return _entry_of_job(function, job)


def entry_of_queued(job: Any) -> Entry | None:
    """The request may have stored the id of this job."""
    setattr(job, _HAS_CHOSEN_ID, True)
    return _entry_of_job(job.func, job)


def follow_decorator(module: Any) -> None:
    @hooks.wrap(module.job, "__call__")
    def decorate(original: Any, decorator: Any, function: Any) -> Any:
        decorated = original(decorator, function)
        _decorators[decorated.delay] = decorator
        return decorated


def install(module: Any) -> None:
    entry_makers["rq"] = entry_of

    @hooks.wrap(module.Job, "create")
    def create(original: Any, /, *args: Any, **options: Any) -> Any:
        job = original(*args, **options)
        setattr(job, _HAS_CHOSEN_ID, options.get("id") is not None)
        return job

    @hooks.wrap(module.Job, "_execute")
    def execute(original: Any, job: Any) -> Any:
        if inspect.iscoroutinefunction(job.func):
            return original(job)
        return run_as(_entry_of_job(job.func, job), lambda *_, **__: original(job), job.args, job.kwargs)
