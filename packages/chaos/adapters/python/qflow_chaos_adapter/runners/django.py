from typing import Any

from .. import hooks
from .unittest import report


def report_tests(module: Any) -> None:
    """Django opens and ends the test's transaction outside of unittest's own call."""
    hooks.wrap(module.SimpleTestCase, "__call__")(report)


def make_serial(module: Any) -> None:
    @hooks.wrap(module.DiscoverRunner, "__init__")
    def configure(original: Any, runner: Any, *args: Any, **kwargs: Any) -> None:
        original(runner, *args, **kwargs)
        # Nobody can answer the question whether to replace a test database.
        with hooks.fitting("django"):
            hooks.replace(runner, parallel=0, interactive=False)
