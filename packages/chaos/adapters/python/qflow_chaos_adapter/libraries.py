"""Lists the hooks. Each loads after its library, so start-up is cheap and gevent can still patch first."""

from . import hooks, pause, run  # noqa: F401 - `pause` keeps the functions of the system before a test can mock them
from .guard import programs, shared_files

_HOOKS = {
    "_pytest.config": "runners.pytest:install",
    "tox.execute.request": "tox:install",
    "tox.action": "tox:install_in_version_3",
    "pytest_socket": "runners.pytest_socket:install",
    "faulthandler": "runners.faulthandler:install",
    "unittest": "runners.unittest:install",
    "django.test.utils": "runners.django:migrate_once",
    "django.test.runner": "runners.django:make_serial",
    "django.test": "runners.django:report_tests clients.django:install transactions.django:follow_test_cases",
    "django.core.handlers.base": "frameworks.django:install",
    "django.contrib.auth": "frameworks.django_users:swap_in_sessions",
    "rest_framework.request": "frameworks.django_users:swap_in_rest_framework",
    "flask": "frameworks.flask:install",
    "starlette.routing": "frameworks.starlette:install",
    "fastapi.routing": "frameworks.fastapi:install",
    "werkzeug.routing": "frameworks.werkzeug:install",
    "litestar._asgi.asgi_router": "frameworks.litestar:install",
    "litestar.middleware._internal.exceptions.middleware": "frameworks.litestar:report_errors",
    "tornado.web": "frameworks.tornado:install clients.tornado:install",
    "tornado.httpserver": "clients.tornado:remember_servers",
    "litestar.testing.transport": "clients.litestar:install",
    "aiohttp.test_utils": "clients.aiohttp:install",
    "rest_framework.test": "clients.rest_framework:install",
    "werkzeug.test": "clients.werkzeug:install",
    "starlette.testclient": "clients.starlette:install",
    "httpx": "clients.httpx:install",
    "httpx2": "clients.httpx:install",
    "webtest": "clients.webtest:install",
    "socket": "drivers.socket:install",
    "ssl": "drivers.ssl:install",
    "gevent.socket": "drivers.gevent:install",
    "psycopg": "drivers.psycopg:install",
    "psycopg_pool": "drivers.psycopg_pool:install",
    "psycopg2": "drivers.psycopg2:install",
    "psycopg2.pool": "drivers.psycopg2:empty_pools",
    "asyncpg": "drivers.asyncpg:install",
    "pymysql.connections": "drivers.pymysql:install",
    "MySQLdb.connections": "drivers.mysqlclient:install",
    "mysql.connector.abstracts": "drivers.mysql_connector:install",
    "aiomysql": "drivers.aiomysql:install",
    "redis.connection": "drivers.redis:install",
    "redis.asyncio.connection": "drivers.redis:install_async",
    "testcontainers.core.container": "drivers.testcontainers:install",
    "sqlite3.dbapi2": "drivers.sqlite3:install",
    "django.db.utils": "drivers.django:swap_sqlite forks.django:keep_assigned_connections",
    "django.db.backends.postgresql.schema": "drivers.django_extensions:create_for_models",
    "django.db.backends.postgresql.creation": "drivers.django_extensions:create_for_queries",
    "django.db.backends.base.base": (
        "transactions.django:install drivers.django:keep_open entries.functions_run:install"
    ),
    "sqlalchemy": "transactions.sqlalchemy:install",
    "sqlalchemy.orm": "transactions.sqlalchemy_scopes:install transactions.sqlalchemy_sessions:install",
    "anyio._backends._asyncio": "forks.anyio:install",
    "concurrent.futures.thread": "forks.executors:install",
    "_scproxy": "forks.scproxy:install",
    "logging": "forks.logging:install",
    "multiprocessing.util": "guard.processes:guard_multiprocessing",
    "unittest.mock": "replacements.mock:install",
    "mock.mock": "replacements.mock:install",
    "_pytest.monkeypatch": "replacements.monkeypatch:install",
    "responses": "replacements.responses:install",
    "respx.models": "replacements.answers:install",
    "django.core.mail.backends.locmem": "replacements.django:report_mail",
    "django.core.cache.backends.locmem": "replacements.django:report_cache",
    "django.utils.log": "replacements.django:drop_error_mail",
    "django.tasks.backends.immediate": "replacements.django:report_immediate_tasks",
    "django.tasks.backends.dummy": "replacements.django:report_dummy_tasks",
    "cachelib.simple": "replacements.cachelib:install",
    "celery.app.task": "replacements.celery:report_tasks entries.queues:follow_celery",
    "celery.app.base": "replacements.celery:report_tasks_by_name",
    "celery.canvas": "replacements.celery:report_workflows",
    "huey.api": "replacements.huey:install entries.queues:follow_huey",
    "rq.queue": "replacements.rq:install",
    "_pytest.assertion.rewrite": "entries.call_sites:follow_pytest",
    "django.db.models.base": "rows:note_stored_fields",
    "django.core.management": "entries.commands:install",
    "django.tasks.base": "entries.queues:follow_django_tasks",
    "rq.job": "entries.queues:follow_rq",
    "dramatiq.actor": "entries.queues:follow_dramatiq",
}


def install() -> None:
    if run.shares_files:
        shared_files.install()
    if run.is_observing:
        programs.install()
    for library, names in _HOOKS.items():
        for name in names.split():
            hooks.register(library, name)
