"""The request that a fork serves at present."""

from collections.abc import Callable
from contextvars import ContextVar
from typing import Any, NamedTuple, TypedDict, TypeVar

from .. import tool

T = TypeVar("T")


class Route(TypedDict):
    template: str
    params: dict[str, str]


class Request(NamedTuple):
    method: str
    url: str
    headers: dict[str, str]
    body: bytes | None


class Response(NamedTuple):
    status: int
    headers: list[tuple[str, str]]
    body: bytes


Sender = Callable[[Request], Response]


class Served:
    def __init__(self) -> None:
        self.route: Route | None = None
        # The request runs as this user, counted from the newest. None keeps the user who has logged in.
        self.other_user: int | None = None
        # The id of a task's message, which is the same in each delivery.
        self.message_id = ""
        # The job by which that task would put its work off.
        self.retry_job = ""
        self.has_enqueued_retry = False
        # Each step learns whether the request has succeeded.
        self.last_steps: list[Callable[[bool], object]] = []
        self.last_steps_in_loop: list[Callable[[bool], object]] = []
        self._copies: dict[int, tuple[object, Any]] = {}

    def own(self, shared: object, make: Callable[[], T]) -> T:
        """Returns this request's stand-in for an object of the test."""
        if id(shared) not in self._copies:
            self._copies[id(shared)] = (shared, make())
        stand_in: T = self._copies[id(shared)][1]
        return stand_in

    def finish(self, has_succeeded: bool) -> None:
        for step in self.last_steps:
            step(has_succeeded)

    def finish_in_loop(self, has_succeeded: bool) -> None:
        for step in self.last_steps_in_loop:
            step(has_succeeded)


current: ContextVar[Served | None] = ContextVar("served", default=None)
# The test's own request. Only its route is of interest.
of_test: ContextVar[Served | None] = ContextVar("of_test", default=None)


def routed() -> Served | None:
    """The request whose route the tool wants to know."""
    return current.get() or of_test.get()


def report_route(route: Route | None) -> None:
    """The first route counts: a later one belongs to a request of the application to itself."""
    served = routed()
    if served is not None and served.route is None:
        served.route = route


def report_error(error: BaseException) -> None:
    from traceback import format_exception, format_exception_only

    # The tool would take a frame of the adapter for a line of the application.
    parts = [part for part in format_exception(error) if "/qflow_chaos_adapter/" not in part.partition("\n")[0]]
    summary = "".join(format_exception_only(error)).strip()
    tool.tell("error", stack="".join(parts), summary=summary, isFatal=False)
