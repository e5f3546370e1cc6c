import re
import sys
from collections.abc import Iterator
from copy import copy
from typing import Any

from .. import hooks, runners
from ..tool import run


def install(unittest: Any) -> None:
    hooks.wrap(unittest.TestCase, "__call__")(report)

    @hooks.wrap(unittest.TestSuite, "run")
    def choose(original: Any, suite: Any, result: Any, *args: Any, **kwargs: Any) -> Any:
        runners.note_selection("unittest")
        is_outermost = run.test is None and not getattr(result, "_testRunEntered", False)
        # A test keeps all that its run has set on it.
        unused = [copy(one) for one in _cases_in(suite) if _is_kept(one)] if is_outermost and runners.goes_on else []
        if run.test is None and not runners.runs_all:
            suite._tests = [one for one in suite if not isinstance(one, unittest.TestCase) or _is_chosen(one)]
        original(suite, result, *args, **kwargs)
        for names in runners.further_tests() if unused else ():
            # The last class has been torn down.
            result._previousTestClass = None
            original(unittest.TestSuite(copy(one) for one in unused if _name_of(one) in names), result)
        return result

    @hooks.wrap(unittest.TestSuite, "_handleModuleFixture")
    def name_module(original: Any, suite: Any, test: Any, result: Any) -> None:
        run.group = type(test).__module__
        original(suite, test, result)

    @hooks.wrap(unittest.TestSuite, "_handleClassSetUp")
    def name_class(original: Any, suite: Any, test: Any, result: Any) -> None:
        run.group = unittest.util.strclass(type(test))
        original(suite, test, result)

    @hooks.wrap(unittest.TestSuite, "_createClassOrModuleLevelException")
    def end_group(
        original: Any, suite: Any, result: Any, error: Any, step: str, group: str, *args: Any, **kwargs: Any
    ) -> None:
        original(suite, result, error, step, group, *args, **kwargs)
        if run.test is None:
            outcome = "skipped" if isinstance(error, unittest.SkipTest) else "failed"
            runners.end(group, outcome, f"{type(error).__name__}: {error}")


def report(original: Any, test: Any, result: Any = None) -> Any:
    # pytest, or an outer call, has begun this test.
    if run.test is not None or not hasattr(result, "failures"):
        return original(test, result)
    before = _counts(result)
    runners.begin(_name_of(test), type(test).__module__)
    try:
        return original(test, result)
    finally:
        outcome = next((name for name, count in _counts(result).items() if count > before[name]), "passed")
        runners.end(_name_of(test), outcome, _error_of(test, result))


def _error_of(test: Any, result: Any) -> str | None:
    """The result keeps only the text of a traceback, whose last frame the error follows."""
    for failed, text in result.errors[-1:] + result.failures[-1:]:
        if getattr(failed, "test_case", failed) is test:
            found = re.search(r"^\S.*", text.rpartition('  File "')[2].partition("\n")[2], re.M)
            return found[0] if found else None
    return None


def _counts(result: Any) -> dict[str, int]:
    return {
        "failed": len(result.failures) + len(result.errors) + len(result.unexpectedSuccesses),
        "skipped": len(result.skipped) + len(result.expectedFailures),
    }


def _name_of(test: Any) -> str:
    return run.relative(test.id().removeprefix("unittest.loader._FailedTest."))


def _cases_in(suite: Any) -> Iterator[Any]:
    for one in suite:
        if hasattr(one, "_tests"):
            yield from _cases_in(one)
        elif hasattr(one, "_testMethodName"):
            yield one


def _is_kept(test: Any) -> bool:
    return _is_chosen(test) or runners.may_come_later(_name_of(test))


def _is_chosen(test: Any) -> bool:
    file = getattr(sys.modules.get(type(test).__module__), "__file__", None) or ""
    is_load_error = type(test).__name__ == "_FailedTest"
    return (
        runners.is_chosen(_name_of(test), ".")
        or runners.is_chosen(run.relative(file), "/")
        or (is_load_error and any(name.startswith(f"{_name_of(test)}.") for name in run.settings["only"]))
    )
