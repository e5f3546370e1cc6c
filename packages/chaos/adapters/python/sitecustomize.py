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


def _tell_unloaded(error):
    # type: (str | None) -> None
    """Uses nothing of the adapter. Without this message, the tool would only see that no test has begun."""
    import json
    import socket

    settings = json.loads(os.environ["QFLOW_CHAOS_ADAPTER"]).get("tests", {})
    if not settings.get("isObserving"):
        return
    body = json.dumps({"version": "%d.%d" % sys.version_info[:2], "error": error})
    head = "POST /unloaded HTTP/1.0\r\nx-qflow-token: %s\r\ncontent-length: %d\r\n\r\n" % (settings["token"], len(body))
    link = socket.create_connection(("127.0.0.1", settings["port"]))
    link.sendall((head + body).encode())
    link.recv(1)
    link.close()


_installs = "QFLOW_CHAOS_ADAPTER" in os.environ and "qflow_chaos_adapter" not in sys.modules
if _installs and sys.version_info >= (3, 10):
    try:
        import qflow_chaos_adapter

        qflow_chaos_adapter.install()
    except Exception as error:
        _tell_unloaded("%s: %s" % (type(error).__name__, error))
        raise
elif _installs:
    _tell_unloaded(None)

if sys.version_info >= (3, 5):
    _run_users_own()

# The file of OpenTelemetry puts its folder first again, for the children of this process.
if _installs and sys.version_info >= (3, 10):
    qflow_chaos_adapter.launchers.stay_first(os.environ)
