"""Lists the hooks that guard connections, in tests and in servers."""

from .. import hooks, run
from . import connections, egress_log

_ALWAYS = {
    "socket": "guard.sockets:install",
    "gevent.socket": "guard.sockets:install_in_gevent",
    "pycurl": "guard.pycurl:install",
    "uvloop": "forks.uvloop:install" if run.settings or run.refuses else "guard.uvloop:install",
}
_WITH_EGRESS = {
    "ssl": "guard.trust:install",
    "aiohttp.resolver": "guard.pycares:remember_names",
    "eventlet.support.greendns": "guard.sockets:hook_lookups",
    "grpc._channel": "guard.grpc:install",
    "grpc.aio._channel": "guard.grpc:install",
}
_IN_SERVERS = {
    "psycopg": "guard.databases:install_in_psycopg",
    "psycopg2": "guard.databases:install_in_psycopg2",
    "MySQLdb.connections": "guard.databases:install_in_mysqlclient",
}
_WHERE_REFUSING = {
    "pycares": "guard.pycares:install",
    "subprocess": "guard.children:install",
    "gevent.subprocess": "guard.children:install",
}


def install() -> None:
    for library, hook in {
        **_ALWAYS,
        **(_WITH_EGRESS if run.egress else {}),
        **({} if run.settings else _IN_SERVERS),
        **(_WHERE_REFUSING if run.refuses else {}),
    }.items():
        hooks.register(library, hook)
    if run.refuses:
        hooks.audit(connections.checks(set()))
    # This line comes last, since the tool takes it as proof of the guard.
    if run.egress:
        egress_log.log_pids()
