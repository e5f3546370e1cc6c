"""Tells the tool which test runs, and keeps the runners serial."""

from .. import hooks, run, tool


def begin(test: str) -> None:
    run.test = test
    tool.tell("begin", test=test)


def end(test: str, outcome: str) -> None:
    run.test = None
    hooks.after_test.fire()
    tool.tell("end", test=test, outcome=outcome)


def is_chosen(test: str, *separators: str) -> bool:
    only = [name.removeprefix("./").rstrip("/") for name in run.settings["only"]]
    return not only or test in only or any(test.startswith(name + mark) for name in only for mark in separators)
