from collections.abc import Iterator
from contextlib import nullcontext
from typing import Any

from pluggy import HookimplMarker

from .. import hooks, runners
from ..tool import run
from .pytest_timeout import TimeoutPlugin

_hook = HookimplMarker("pytest")
# All tests are skipped, a path or a node id is not found, or no test is left.
_STATUSES_OF_FILTERS = (0, 4, 5)


def install(module: Any) -> None:
    @hooks.wrap(module, "get_config")
    def add_plugins(original: Any, *args: Any, **kwargs: Any) -> Any:
        config = original(*args, **kwargs)
        # A test may run pytest itself.
        if run.test is None:
            config.pluginmanager.register(_Plugin(), "qflow-chaos")
            config.pluginmanager.register(TimeoutPlugin(), "qflow-chaos-timeout")
        return config


class _Plugin:
    def __init__(self) -> None:
        self._outcomes: set[str] = set()
        self._error: str | None = None

    @_hook(hookwrapper=True)
    def pytest_load_initial_conftests(self, early_config: Any) -> Iterator[None]:
        # pytest-cov reads these early options.
        _make_serial(early_config.known_args_namespace)
        yield

    @_hook(hookwrapper=True)
    def pytest_cmdline_main(self, config: Any) -> Iterator[None]:
        _make_serial(config.option)
        yield

    def pytest_sessionfinish(self, exitstatus: int) -> None:
        if exitstatus in _STATUSES_OF_FILTERS:
            runners.note_selection("pytest")

    def pytest_collectstart(self, collector: Any) -> None:
        run.group = _name_of(collector) or None

    @_hook(tryfirst=True)
    def pytest_make_collect_report(self, collector: Any) -> Any:
        """Spares the import of each file without a chosen test."""
        from _pytest.reports import CollectReport

        name = _name_of(collector)
        is_other_file = name.endswith(".py") and not name.endswith("__init__.py") and not runners.may_hold_chosen(name)
        if not is_other_file or _may_hold_node_id(collector):
            return None
        return CollectReport(collector.nodeid, "passed", None, [])

    def pytest_collectreport(self, report: Any) -> None:
        if report.failed:
            runners.end(_name_of(report) or ".", "failed", _error_in(report))

    def pytest_collection_modifyitems(self, config: Any, items: list[Any]) -> None:
        is_kept = {item: _is_chosen(item) or runners.may_come_later(_name_of(item)) for item in items}
        if others := [item for item in items if not is_kept[item]]:
            config.hook.pytest_deselected(items=others)
            items[:] = [item for item in items if is_kept[item]]

    def pytest_runtestloop(self, session: Any) -> bool | None:
        """Takes the place of pytest's own loop where further tests may follow."""
        if not runners.goes_on or session.config.option.collectonly:
            return None
        _run([item for item in session.items if _is_chosen(item)], session)
        for names in runners.further_tests():
            _run([item for item in session.items if _name_of(item) in names], session)
        return True

    @_hook(hookwrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self, item: Any) -> Iterator[None]:
        self._outcomes.clear()
        self._error = None
        runners.begin(_name_of(item), _name_of(item).partition("::")[0])
        yield
        outcome = next((one for one in ("failed", "passed") if one in self._outcomes), "skipped")
        runners.end(_name_of(item), outcome, self._error)

    @_hook(hookwrapper=True)
    def pytest_fixture_setup(self, fixturedef: Any, request: Any) -> Iterator[None]:
        # The scope of a class is that of the test itself, where it has no class.
        is_shared = not hasattr(request.node, "runtest")
        with runners.sharing(f"{_name_of(request.node)}::{fixturedef.argname}") if is_shared else nullcontext():
            yield

    def pytest_runtest_logreport(self, report: Any) -> None:
        if report.when == "call" or report.failed:
            self._outcomes.add(report.outcome)
        if report.failed:
            self._error = self._error or _error_in(report)


def _is_chosen(item: Any) -> bool:
    return runners.is_chosen(_name_of(item), "::", "[", "/")


def _run(items: list[Any], session: Any) -> None:
    """pytest keeps the fixtures that the next item needs. So those of the session outlast the last one."""
    for item, following in zip(items, [*items[1:], session], strict=False):
        item.config.hook.pytest_runtest_protocol(item=item, nextitem=following)


def _may_hold_node_id(collector: Any) -> bool:
    """pytest runs nothing if it cannot find a test that its command names, as in `test_cards.py::test_spend`."""
    path = getattr(collector, "path", None) or collector.fspath
    return any("::" in str(word) for word in collector.config.args) and collector.session.isinitpath(path)


def _error_in(report: Any) -> str:
    """A failed import has no `reprcrash`. Its text ends with the error."""
    crash = getattr(report.longrepr, "reprcrash", None)
    return str(crash.message if crash else report.longreprtext.rpartition("\nE ")[2].strip())


def _name_of(node: Any) -> str:
    return run.relative(node.nodeid)


def _make_serial(options: Any) -> None:
    if hasattr(options, "numprocesses"):
        vars(options).update(numprocesses=0, dist="no", distload=False, tx=[])
