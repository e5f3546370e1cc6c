"""Routes, passes or refuses each connection, in tests and in servers. With a rule for `api.stripe.com` under `outside`,
a connection to that host goes to the run's gateway on loopback, and one to an unnamed host gets ECONNREFUSED.
`connections` decides, and this module lists the hooks.
"""

from .. import hooks
from ..tool import run
from . import connections, egress_log

_MAY_REFUSE = bool(run.settings or run.refuses or run.pass_file)
_ALWAYS = {
    "socket": "network.sockets:install",
    "gevent.socket": "network.sockets:install_in_gevent",
    "pycurl": "network.pycurl:install",
    "grpc._channel": "network.grpc:install",
    "grpc.aio._channel": "network.grpc:install",
    "uvloop": "network.uvloop:replace_loop" if _MAY_REFUSE else "network.uvloop:report_connections",
}
_WITH_EGRESS = {
    "ssl": "network.trust:install",
    "aiohttp.resolver": "network.pycares:remember_names",
    "eventlet.support.greendns": "network.sockets:hook_lookups",
}
_IN_TESTS = {"testcontainers.core.docker_client": "network.containers:install_in_client"}
_IN_SERVERS = {
    "psycopg": "network.databases:install_in_psycopg",
    "psycopg2": "network.databases:install_in_psycopg2",
    "MySQLdb.connections": "network.databases:install_in_mysqlclient",
}
_WHERE_REFUSING = {"pycares": "network.pycares:install"}
_WHERE_PASSING = {"ssl": "network.sockets:install_in_ssl"}
_FOR_CHILDREN = {
    "subprocess": "guard.children:install",
    "gevent.subprocess": "guard.children:install",
}


def install() -> None:
    for hooks_by_library in (
        _ALWAYS,
        _WITH_EGRESS if run.egress else {},
        _IN_TESTS if run.settings else _IN_SERVERS,
        _WHERE_REFUSING if run.refuses else {},
        _WHERE_PASSING if run.pass_file else {},
        _FOR_CHILDREN if run.refuses or run.pass_file or run.shares_files else {},
    ):
        for library, hook in hooks_by_library.items():
            hooks.register(library, hook)
    if run.refuses:
        hooks.audit(connections.checks(set()))
    # This line comes last, since the tool takes it as proof of the guard.
    if run.egress:
        egress_log.log_pids()
