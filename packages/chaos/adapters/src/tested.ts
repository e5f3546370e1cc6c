// The manual's table and the message of a misfit come from these rows. No hook reads them, so any other version is tried.

/**
 * The name of a package, the versions that tests/adapters runs, and the names under which hooks know it, with spaces between them.
 * Those names are packages of Node.js, and top-level modules of Python. A library that needs no hook of its own has none.
 */
type Row = readonly [name: string, versions: string, hooked?: string];

const NODE: readonly Row[] = [
  ['node', '20.19 24.10 26.15', 'Node.js node:test'],
  [
    'jest',
    '26.6 29.7 30.2 30.5',
    'jest-circus jest-config jest-jasmine2 jest-mock jest-runner jest-runtime @jest/test-sequencer',
  ],
  ['vitest', '1.6 2.1 3.2 4.1 5.1', 'vitest @vitest/runner @vitest/spy'],
  ['mocha', '11.7', 'mocha'],
  ['turbo', '2.11'],
  ['supertest', '6.1 6.3 7.1 7.3'],
  ['express', '4.17 5.1 5.3'],
  ['fastify', '4.29 5.6', 'fastify light-my-request'],
  ['koa', '3.0', 'koa'],
  ['@hapi/hapi', '21.4', '@hapi/hapi @hapi/shot'],
  ['hono', '5.0', 'hono'],
  ['@trpc/server', '11.37', '@trpc/server'],
  ['graphql', '16.16', 'graphql'],
  ['bullmq', '6.9', 'bullmq'],
  ['@nestjs/core', '10.4'],
  ['pg', '8.5 8.11 8.16 8.23', 'pg pg-pool'],
  ['pg-transactional-tests', '1.2', 'pg-transactional-tests'],
  ['knex', '3.3', 'knex'],
  ['sequelize', '6.37', 'sequelize'],
  ['typeorm', '0.3', 'typeorm'],
  ['slonik', '23.9 49.10', 'slonik @slonik/driver'],
  ['postgres', '3.4', 'postgres'],
  ['@prisma/adapter-pg', '7.10'],
  ['@prisma/orm-postgres', '8.0'],
  ['mysql', '2.18'],
  ['mysql2', '3.15'],
  ['ioredis', '5.8'],
  ['redis', '5.8'],
  ['mongoose', '5.13 8.19 9.14', 'mongodb'],
  ['mongodb-memory-server-core', '12.1', 'mongodb-memory-server-core'],
  ['testcontainers', '11.14', 'testcontainers'],
  ['@electric-sql/pglite', '0.6'],
  ['libsql', '0.5', 'libsql'],
  ['better-sqlite3', '', 'better-sqlite3'],
  ['sqlite3', '', 'sqlite3'],
  ['nock', '14.0 15.0', 'nock'],
  ['msw', '2.11'],
  ['sinon', '21.0', 'sinon'],
  ['express-rate-limit', '8.7', 'express-rate-limit'],
  ['@fastify/rate-limit', '11.3', '@fastify/rate-limit'],
  ['@nestjs/throttler', '6.8', '@nestjs/throttler'],
];

const PYTHON: readonly Row[] = [
  [
    'python',
    '3.10 3.15',
    'python asyncio concurrent faulthandler logging multiprocessing socket sqlite3 ssl subprocess unittest',
  ],
  ['pytest', '7.4 9.2', 'pytest'],
  ['pytest-socket', '0.8', 'pytest_socket'],
  ['pytest-timeout', '2.4'],
  ['tox', '4.71', 'tox'],
  ['ddtrace', '4.16'],
  ['opentelemetry-instrumentation', '0.66'],
  ['Django', '4.2 5.2 6.1', 'django'],
  ['djangorestframework', '3.18', 'rest_framework'],
  ['Flask', '2.1 3.1', 'flask'],
  ['Werkzeug', '2.1 3.1', 'werkzeug'],
  ['fastapi', '0.100 0.170', 'fastapi'],
  ['starlette', '1.11', 'starlette'],
  ['litestar', '2.25', 'litestar'],
  ['tornado', '6.6', 'tornado'],
  ['httpx', '0.24 0.29', 'httpx'],
  ['httpx2', '', 'httpx2'],
  ['WebTest', '3.0', 'webtest'],
  ['SQLAlchemy', '1.3 1.4 2.1', 'sqlalchemy'],
  ['psycopg', '3.3', 'psycopg'],
  ['psycopg-pool', '3.3', 'psycopg_pool'],
  ['psycopg2-binary', '2.9', 'psycopg2'],
  ['asyncpg', '0.32', 'asyncpg'],
  ['PyMySQL', '1.2', 'pymysql'],
  ['mysqlclient', '2.2', 'MySQLdb'],
  ['mysql-connector-python', '9.5', 'mysql'],
  ['aiomysql', '0.3', 'aiomysql'],
  ['redis', '4.6 8.2', 'redis'],
  ['testcontainers', '4.15', 'testcontainers'],
  ['celery', '5.7', 'celery'],
  ['huey', '3.6', 'huey'],
  ['dramatiq', '2.2', 'dramatiq'],
  ['rq', '3.1', 'rq'],
  ['django-tasks', '0.12', 'django_tasks'],
  ['cachelib', '', 'cachelib'],
  ['_scproxy of macOS', '', 'scproxy'],
  ['mock', '', 'mock'],
  ['responses', '0.26', 'responses'],
  ['respx', '0.23', 'respx'],
  ['anyio', '4.17', 'anyio'],
  ['gevent', '26.9', 'gevent'],
  ['eventlet', '0.41', 'eventlet'],
  ['uvloop', '0.24', 'uvloop'],
  ['aiohttp', '3.14', 'aiohttp'],
  ['grpcio', '1.86', 'grpc'],
  ['pycares', '5.2', 'pycares'],
  ['pycurl', '7.49', 'pycurl'],
];

export interface TestedLibrary {
  readonly language: 'Node.js' | 'Python';
  readonly name: string;
  /** Each has a major and a minor number. Empty: no test runs the real library. */
  readonly versions: readonly string[];
  /** As the stop `misfit` names the library. */
  readonly hooked: readonly string[];
}

const wordsOf = (text = ''): readonly string[] => text.split(' ').filter(Boolean);

const librariesOf = (language: TestedLibrary['language'], rows: readonly Row[]): readonly TestedLibrary[] =>
  rows.map(([name, versions, hooked]) => ({ language, name, versions: wordsOf(versions), hooked: wordsOf(hooked) }));

export const testedLibraries = [...librariesOf('Node.js', NODE), ...librariesOf('Python', PYTHON)];
