from contextvars import ContextVar
from types import MethodType, SimpleNamespace
from typing import Any

from ... import hooks
from ...hooks.originals import RLock
from ...tool import run
from ..deliveries import Message
from ..offer import Entry
from . import entry_in, entry_makers, run_as

# The message that this thread of a worker has taken last.
_taken: ContextVar[Any] = ContextVar("taken", default=None)


class _Message(Message):
    def __init__(self, actor: Any, options: dict[str, Any], message_id: str) -> None:
        from dramatiq.broker import MessageProxy

        self._actor = actor
        self._message = MessageProxy(actor.message().copy(message_id=message_id, options=options))

    def _middleware(self, name: str) -> list[Any]:
        from dramatiq import middleware

        return [one for one in self._actor.broker.middleware if isinstance(one, getattr(middleware, name))]

    def run(self, /, *args: Any, **kwargs: Any) -> None:
        for middleware in self._middleware("CurrentMessage"):
            middleware.before_process_message(self._actor.broker, self._message)
        self._actor(*args, **kwargs)

    def is_retried(self, error: Exception) -> bool:
        """Dramatiq's own middleware decides, with a broker that only takes a note."""
        enqueued: list[object] = []
        broker = SimpleNamespace(
            get_actor=self._actor.broker.get_actor,
            enqueue=lambda message, **_: enqueued.append(message),
        )
        for middleware in self._middleware("Retries"):
            middleware.after_process_message(broker, self._message, exception=error)
        return bool(enqueued)

    def expects(self, error: Exception) -> bool:
        return isinstance(error, self._message.options.get("throws") or self._actor.options.get("throws") or ())


def entry_of(actor: Any) -> Entry | None:
    taken = _taken.get()
    options = dict(taken.options) if taken is not None and taken.actor_name == actor.actor_name else {}
    return entry_in("dramatiq", actor.fn, new_message=lambda own: _Message(actor, options, own))


def follow_workers(module: Any) -> None:
    @hooks.wrap(module.Broker, "emit_before")
    def emit(original: Any, broker: Any, signal: str, /, *args: Any, **kwargs: Any) -> Any:
        if signal == "process_message":
            _taken.set(args[0])
        return original(broker, signal, *args, **kwargs)


def install(module: Any) -> None:
    entry_makers["dramatiq"] = entry_of
    in_turn = RLock()

    @hooks.wrap(module.Actor, "__call__")
    def call(original: Any, actor: Any, /, *args: Any, **kwargs: Any) -> Any:
        entry = None if run.is_fork or run.requests_under_way else entry_of(actor)
        if entry is None:
            return original(actor, *args, **kwargs)
        # The other threads of a worker would change the stores during a pause.
        with in_turn:
            return run_as(entry._replace(is_in_worker=True), MethodType(original, actor), args, kwargs)
