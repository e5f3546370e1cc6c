"""Python imports this at its start, since PYTHONPATH names its folder. Its syntax has to suit any version."""

import os
import sys


def _run_users_own():
    # type: () -> None
    import importlib.machinery
    import importlib.util

    # The file of a launcher may look for the next one too, and so run this one again.
    done = vars(sys).setdefault("_qflow_chaos_customized", [os.path.dirname(os.path.abspath(__file__))])
    others = [folder for folder in sys.path if os.path.abspath(folder) not in done]
    spec = importlib.machinery.PathFinder.find_spec(__name__, others)
    if spec is not None and spec.loader is not None:
        done.append(os.path.dirname(os.path.abspath(spec.origin or "")))
        sys.modules[__name__] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(sys.modules[__name__])


_installs = "QFLOW_CHAOS_ADAPTER" in os.environ and "qflow_chaos_adapter" not in sys.modules
if _installs and sys.version_info >= (3, 10):
    import qflow_chaos_adapter

    qflow_chaos_adapter.install()

if sys.version_info >= (3, 5):
    _run_users_own()

# The file of OpenTelemetry puts its folder first again, for the children of this process.
if _installs and sys.version_info >= (3, 10):
    qflow_chaos_adapter.launchers.stay_first(os.environ)
