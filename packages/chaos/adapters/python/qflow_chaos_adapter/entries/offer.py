"""Offers one call to the tool, and repeats it for the cases."""

import dis
from collections import Counter
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from contextvars import copy_context
from os import getpid
from threading import current_thread, main_thread
from typing import Any, NamedTuple

from .. import hooks, pause, tool
from ..pause import functions_run
from ..tool import run, serving
from ..tool.project_files import is_of_project
from ..tool.serving import Request, Response, Route, Sender
from . import arguments, deliveries, surroundings, views

# A test may call one function in a long loop.
_MOST_CALLS_IN_TEST = 20
_RAISE = dis.opmap["RAISE_VARARGS"]

Arguments = tuple[Any, ...]
Keywords = dict[str, Any]


class Entry(NamedTuple):
    """`Call` of the contract describes the first fields."""

    kind: str
    name: str
    address: str | None = None
    is_redelivered: bool = False
    has_known_queue: bool = False
    is_of_body: bool = False
    code: str | None = None
    # Cases call this in place of the callee.
    repeat: Callable[..., Any] | None = None
    # This function gives the arguments their names, in place of the callee.
    described_by: Callable[..., Any] | None = None
    # A worker of its queue calls it, while the test waits.
    is_in_worker: bool = False


_counts: Counter[str] = Counter()
hooks.after_test(_counts.clear)


class _Call:
    def __init__(self, entry: Entry, callee: Any, args: Arguments, kwargs: Keywords) -> None:
        self._entry, self._callee, self._args, self._kwargs = entry, entry.repeat or callee, args, kwargs
        self._described_by = entry.described_by or callee
        self._surroundings = surroundings.of_test()
        self._context = copy_context()
        self._number = 0
        self.response = Response(500, [], b"")

    def is_wanted(self, send: Sender) -> bool:
        entry = self._entry
        request, route, is_portable = self._described()
        call = {
            "kind": entry.kind,
            "name": entry.name,
            "isRedelivered": entry.is_redelivered,
            "hasKnownQueue": entry.has_known_queue,
            "isOfBody": entry.is_of_body,
            "address": entry.address if is_portable else None,
            "code": entry.code,
        }
        self._number, pauses = pause.announce(request, send, route, call=call)
        return pauses

    def _described(self) -> tuple[Request, Route | None, bool]:
        if self._entry.kind == "handler":
            return *views.described(self._described_by, self._args, self._kwargs), False
        body, is_portable = arguments.described(self._described_by, self._args, self._kwargs)
        return Request("POST", "/", {"host": "localhost", "content-type": "application/json"}, body), None, is_portable

    def report(self) -> None:
        tool.tell("response", context=self._number, status=self.response.status, functions=functions_run.take())

    def response_to(self, result: Any) -> Response:
        if self._entry.kind == "handler":
            return views.response_of(result, is_whole=run.is_fork)
        if isinstance(result, Awaitable):
            return Response(0, [], b"")
        # An eager task of Celery returns its exception.
        if type(result).__name__ == "EagerResult" and result.state in ("FAILURE", "REJECTED"):
            return response_to_error(self._entry.kind, result.result)
        return Response(200, [], b"")

    def send(self, _request: Request) -> Response:
        served = serving.current.get()

        def work() -> Response:
            serving.current.set(served)
            with surroundings.entered(self._surroundings, commits=self._entry.kind == "function"):
                callee, args, kwargs = arguments.own((self._callee, self._args, self._kwargs))
                if self._entry.kind == "handler":
                    callee = views.in_transactions(callee)
                return self.response_to(callee(*args, **kwargs))

        try:
            return self._context.copy().run(work)
        except (Exception, SystemExit) as error:
            return response_to_error(self._entry.kind, error)

    async def send_async(self) -> Response:
        try:
            async with surroundings.entered_async():
                callee, args, kwargs = await arguments.own_async((self._callee, self._args, self._kwargs))
                return self.response_to(await callee(*args, **kwargs))
        except Exception as error:
            return response_to_error(self._entry.kind, error)


def response_to_error(kind: str, error: BaseException) -> Response:
    if isinstance(error, deliveries.Unfinished):
        headers = [("x-qflow-comes-again", "1")] if error.comes_again else []
        return Response(409, headers, type(error.error).__name__.encode())
    is_skipped = kind == "task" and deliveries.meaning_of(error) == "skipped"
    if is_skipped or (isinstance(error, SystemExit) and not error.code):
        return Response(200, [], b"")
    status = views.status_of(error) if kind == "handler" else 409 if _is_meant(error) else 500
    if run.is_fork and status == 500:
        serving.report_error(error)
    return Response(status, [], type(error).__name__.encode())


def _is_meant(error: BaseException) -> bool:
    """Whether a `raise` of the project has made it, as for a refusal, or a lock or a limit of a queue."""
    if deliveries.signal_of(error):
        return True
    step = error.__traceback__
    while step is not None and step.tb_next is not None:
        step = step.tb_next
    if step is None or isinstance(error, AssertionError):
        return False
    code = step.tb_frame.f_code
    return is_of_project(code.co_filename) and code.co_code[step.tb_lasti] == _RAISE


def _is_offered(entry: Entry) -> bool:
    # A worker of RQ runs each job in a child process, while its test goes on.
    if getpid() != run.test_pid or run.test is None or run.requests_under_way or run.call_under_way:
        return False
    _counts[entry.name] += 1
    return _counts[entry.name] <= _MOST_CALLS_IN_TEST


@contextmanager
def _under_way(entry: Entry, call: _Call) -> Iterator[None]:
    run.call_under_way = entry.kind
    try:
        yield
    except BaseException as error:
        call.response = response_to_error(entry.kind, error)
        raise
    finally:
        run.call_under_way = None
        call.report()


def offered(entry: Entry, callee: Any, args: Arguments, kwargs: Keywords) -> Any:
    __tracebackhide__ = True
    # The test would go on beside a pause in a thread that it has started.
    is_waited_for = entry.is_in_worker or current_thread() is main_thread() or hooks.running_loop()
    if not is_waited_for or not _is_offered(entry):
        return callee(*args, **kwargs)
    call = _Call(entry, callee, args, kwargs)
    is_wanted = call.is_wanted(call.send)
    with _under_way(entry, call):
        if is_wanted:
            pause.commit_and_hold(call.send)
        result = callee(*args, **kwargs)
        call.response = call.response_to(result)
    return result


async def offered_async(entry: Entry, callee: Any, args: Arguments, kwargs: Keywords) -> Any:
    from ..pause import in_loop

    __tracebackhide__ = True
    if hooks.running_loop():
        await in_loop.stop_tasks_of_the_test()
    if not hooks.running_loop() or not _is_offered(entry):
        return await callee(*args, **kwargs)
    call = _Call(entry, callee, args, kwargs)

    def send(_request: Request) -> Response:
        return in_loop.serve(call.send_async)

    is_wanted = call.is_wanted(send)
    with _under_way(entry, call):
        if is_wanted:
            await in_loop.hold(send)
        result = await callee(*args, **kwargs)
        call.response = call.response_to(result)
    return result
