"""Tells the tool which test runs, skips the others, and keeps the runners serial. Under `pytest -n 4` one process runs
the chosen tests, each between the messages `begin` and `end`.
"""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from os import getpid

from .. import hooks, tool
from ..tool import run, timeouts


def _read_chosen() -> dict[str, set[str]] | None:
    if "chosenFile" not in run.settings:
        return None
    with open(run.settings["chosenFile"], encoding="utf-8") as file:
        return {key: set(names) for key, names in json.load(file).items()}


_chosen = _read_chosen()
_only = [name.removeprefix("./").rstrip("/") for name in run.settings["only"]]
runs_all = _chosen is None and not _only
goes_on: bool = run.settings.get("goesOn", False)
_begun: set[str] = set()


@cache
def note_selection(runner: str) -> None:
    if run.is_observing:
        tool.tell("selecting", runner=runner)


def begin(test: str, file: str) -> None:
    _begun.add(test)
    run.test = test
    run.test_pid = getpid()
    tool.tell("begin", test=test, file=file)


def end(test: str, outcome: str, error: str | None = None) -> None:
    run.test = None
    hooks.after_test.fire()
    tool.tell("end", test=test, outcome=outcome, error=error if outcome == "failed" else None)


@contextmanager
def sharing(fixture: str) -> Iterator[None]:
    """Surrounds a set-up that runs within one test, and that later tests use too."""
    tool.tell("share", fixture=fixture)
    try:
        yield
    finally:
        tool.tell("share")


def is_chosen(test: str, *separators: str) -> bool:
    if _chosen is not None:
        return test in _chosen["tests"]
    return not _only or test in _only or any(test.startswith(name + mark) for name in _only for mark in separators)


def may_come_later(test: str) -> bool:
    return _chosen is not None and test in _chosen.get("later", ())


def further_tests() -> Iterator[set[str]]:
    """Waits for the tool after the chosen tests, and after each further set. Another runner may have some of them."""
    while goes_on and (_chosen is None or _chosen["tests"] <= _begun):
        with timeouts.suspended():
            tests = set(tool.tell("next")["tests"])
        if not tests:
            return
        run.is_observing = False
        yield tests


def may_hold_chosen(file: str) -> bool:
    return _chosen is None or file in _chosen["files"]
