"""Offers the tasks, commands, views and functions that a test calls, as `clients` offers its requests. The call
`send_invoice(7)` in a test travels as a POST with its arguments, and each case calls the function again.
"""

from ..forks import server
from ..tool.serving import Request, Response
from . import call_sites

_CALL_PATH = "/.qflow-chaos/call/"
_JOB_PATH = "/.qflow-chaos/job/"
_ADD_USER_PATH = "/.qflow-chaos/add-user"
_ADD_USER = "qflow_chaos_adapter.frameworks.django_users:add_user"


def install() -> None:
    call_sites.install()
    server.senders_by_path.update({_CALL_PATH: _send_call, _ADD_USER_PATH: _send_call, _JOB_PATH: _send_job})


def _send_job(request: Request) -> Response:
    from . import queued

    return queued.send(request.url.removeprefix(_JOB_PATH))


def _send_call(request: Request) -> Response:
    # This import is slow, and gevent has to patch some of its modules first.
    from . import borrowed

    if request.url == _ADD_USER_PATH:
        return borrowed.send(_ADD_USER, None)
    return borrowed.send(request.url.removeprefix(_CALL_PATH), request.body)
