"""The first fork of a pause. It serves no request, so each of its own forks starts with the memory of the test.

The test forks the snapshot, and the snapshot forks a worker, which serves the two purchases of a race. At the reset,
the snapshot kills that worker, puts its files back, and forks a new one for the next case.
"""

import gc
import signal
import sys
import warnings
from _socket import socket
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from os import _exit, close, fork, getpid, kill, killpg, pipe, read, setpgid, waitpid, write

from .. import hooks
from ..guard import files, older_files, processes
from ..guard.journal import Journal
from ..network import connections
from ..tool import run, serving, timeouts
from ..tool.serving import Response
from . import descriptors, http, server
from .second import SecondProcess


class Snapshot:
    def __init__(self, sender_of: server.SenderOf) -> None:
        self._sender_of = sender_of
        self._journal = Journal()
        self._requests, self._resets = http.listen(), http.listen()
        self.port: int = self._requests.getsockname()[1]
        self.reset_port: int = self._resets.getsockname()[1]
        self.second = SecondProcess(lambda listener: _Worker(listener, partial(self._serve, listener=listener)))
        # The pipe also closes when the test process is killed.
        self._end_of_pause, self._lifeline = pipe()
        try:
            self._pid = _start(self._supervise)
        finally:
            close(self._end_of_pause)
            self._requests.close()
            self._resets.close()
            self.second.listener.close()

    def end(self) -> None:
        close(self._lifeline)
        _reap(self._pid)
        # The snapshot has done so already, unless it was killed.
        with older_files.untold():
            self._journal.undo()
        close(self._journal.descriptor)

    def _supervise(self) -> None:
        self._leave_the_test()
        worker = _Worker(self._requests, self._serve)
        try:
            while True:
                watched = (self._end_of_pause, self._resets.fileno(), worker.news, self.second.watched)
                ready = descriptors.readable(*watched, waits=True)
                if self._end_of_pause in ready:
                    return
                if worker.news in ready:
                    worker.read_news()
                elif self.second.watched in ready:
                    self.second.attend()
                else:
                    self._reset(worker)
        finally:
            self.second.kill()
            worker.kill()
            self._journal.undo()

    def _leave_the_test(self) -> None:
        run.is_fork = True
        close(self._lifeline)
        # The collector would copy every page, and finalize objects of the test.
        gc.freeze()
        sys.settrace(None)
        timeouts.running.clear()
        signal.set_wakeup_fd(-1)
        signal.signal(signal.SIGCHLD, signal.SIG_DFL)
        # The snapshot has to outlive the test process, to put the files back.
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.SIG_IGN)
        # No server in production raises its warnings.
        warnings.simplefilter("ignore")
        own = {self._requests.fileno(), self._resets.fileno(), self._end_of_pause, self._journal.descriptor}
        self._inherited = descriptors.detach(own | {self.second.listener.fileno()})
        hooks.in_snapshot.fire()

    def _serve(self, on_first_use: Callable[[], object], listener: socket | None = None) -> None:
        self._resets.close()
        descriptors.unshare(self._inherited.files)
        # `random` takes a new seed by itself.
        if "numpy.random" in sys.modules:
            sys.modules["numpy.random"].seed()
        hooks.audit(connections.checks(self._inherited.listening) | files.checks(self._journal) | processes.checks())
        server.serve(listener or self._requests, self._sender_of, on_first_use)

    def _reset(self, worker: "_Worker") -> None:
        link = http.accept(self._resets)
        if link is None:
            return
        was_used = http.receive(link, seconds=5) is not None and (self.second.kill() or worker.is_used())
        if was_used:
            worker.kill()
            self._journal.undo()
        http.respond(link, Response(200, [], b""))
        if was_used:
            worker.start()


class _Worker:
    """The fork that serves. Its pipe `news` gets a byte before the first request, and closes at its death."""

    def __init__(self, listener: socket, serve: Callable[[Callable[[], object]], None]) -> None:
        self._listener, self._serve = listener, serve
        self._pid: int | None = None
        self.start()

    def start(self) -> None:
        self._has_served = False
        self.news, to_snapshot = pipe()
        from_snapshot, self._lifeline = pipe()

        def work() -> None:
            descriptors.kill_group_at_close(from_snapshot, getpid())
            close(self._lifeline)
            self._serve(lambda: write(to_snapshot, b"."))

        self._pid = _start(work)
        close(to_snapshot)
        close(from_snapshot)

    def read_news(self) -> None:
        if read(self.news, 1):
            self._has_served = True
        elif self._has_served:
            self.kill()
            self.start()
        else:
            raise ChildProcessError("The fork ended before its first request.")

    def is_used(self) -> bool:
        return self._has_served or bool(descriptors.readable(self._listener.fileno(), self.news, waits=False))

    def kill(self) -> None:
        if self._pid is None:
            return
        # A new fork may not have its group yet.
        for send in (kill, killpg):
            with suppress(OSError):
                send(self._pid, signal.SIGKILL)
        _reap(self._pid)
        self._pid = None
        close(self.news)
        close(self._lifeline)
        while waiting := http.accept(self._listener):
            waiting.close()


def _start(main: Callable[[], None]) -> int:
    # Python warns of a fork beside threads.
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        pid = fork()
    if pid != 0:
        return pid
    try:
        setpgid(0, 0)
        main()
    except BaseException as error:
        serving.report_error(error)
    finally:
        _exit(0)


def _reap(pid: int) -> None:
    with suppress(ChildProcessError):
        waitpid(pid, 0)
