"""Python imports this at its start, since PYTHONPATH names its folder. Its syntax has to suit any version."""

import os
import sys


def _run_users_own():
    # type: () -> None
    import importlib.machinery
    import importlib.util

    here = os.path.dirname(os.path.abspath(__file__))
    others = [folder for folder in sys.path if os.path.abspath(folder) != here]
    spec = importlib.machinery.PathFinder.find_spec(__name__, others)
    if spec is not None and spec.loader is not None:
        sys.modules[__name__] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(sys.modules[__name__])


if "QFLOW_CHAOS_ADAPTER" in os.environ and sys.version_info >= (3, 10):
    import qflow_chaos_adapter

    qflow_chaos_adapter.install()

if sys.version_info >= (3, 5):
    _run_users_own()
