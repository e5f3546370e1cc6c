"""Only the stub is replaced. Any other broker keeps its messages in a store of the run, where the tool sees them."""

from typing import Any

from .. import hooks
from . import queued, report_job


def install(stub: Any) -> None:
    @hooks.wrap_in_forks(stub.StubBroker, "enqueue")
    def skip(_original: Any, broker: Any, message: Any, **options: Any) -> Any:
        actor = broker.actors.get(message.actor_name)
        name = f"{actor.fn.__module__}.{message.actor_name}" if actor else message.actor_name
        report_job(name)
        if actor and not options.get("delay"):
            queued.keep(name, queued.Job("dramatiq", (actor,), message.args, message.kwargs))
        return message
