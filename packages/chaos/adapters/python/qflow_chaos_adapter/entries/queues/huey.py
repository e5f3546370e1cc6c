from copy import copy
from functools import partial
from typing import Any

from ... import hooks
from ..deliveries import Message, meaning_of
from ..offer import Entry
from . import entry_in, entry_makers, run_as


class _Message(Message):
    def __init__(self, task: Any, message_id: str) -> None:
        self._task = copy(task)
        self._task.id = message_id

    def run(self, /, *args: Any, **kwargs: Any) -> None:
        self._task.args, self._task.kwargs = args, kwargs
        self._task.execute()

    def is_retried(self, error: Exception) -> bool:
        meaning = meaning_of(error)
        if meaning == "later":
            return True
        if meaning == "final" or not self._task.retries:
            return False
        self._task.retries -= 1
        return True


def entry_of(wrapper: Any, task: Any = None) -> Entry | None:
    """`task` has the options of one call."""
    return entry_in("huey", wrapper.func, new_message=lambda own: _Message(task or wrapper.task_class(), own))


def entry_of_queued(task: Any) -> Entry | None:
    """The class of a task has the module and the name of its function."""
    return entry_in("huey", type(task), new_message=lambda _: _Message(task, task.id))


def install(api: Any) -> None:
    entry_makers["huey"] = entry_of

    @hooks.wrap(api.TaskWrapper, "create_task")
    def create(original: Any, wrapper: Any, /, *args: Any, **kwargs: Any) -> Any:
        task_class = original(wrapper, *args, **kwargs)

        @hooks.wrap(task_class, "execute")
        def execute(run: Any, task: Any) -> Any:
            entry = entry_of(wrapper, task)
            if entry is not None and wrapper.context:
                entry = entry._replace(described_by=partial(wrapper.func, task=task))
            return run_as(entry, lambda *_, **__: run(task), *task.data)

        return task_class
