import { randomInt } from 'node:crypto';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { decoy } from './decoy.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 900_000 });

const OF_REDIS = ['redis_at_socket', 'async_redis'];
const OF_POSTGRES = [
  'psycopg2_pool',
  'psycopg3_pool',
  'psycopg3_async_pool',
  'asyncpg_pool',
  'async_engine',
  'pg8000_at_usual_port',
];
const OF_MYSQL = ['pymysql_at_socket', 'mysql_connector', 'aiomysql_pool'];
const UNTOUCHED = { connections: 0, bytes: 0 };

test.for([
  ['newest', 'pytest', 'postgres,mysql,redis', [...OF_POSTGRES, ...OF_MYSQL, ...OF_REDIS]],
  ['oldest', 'pytest test_redis.py', 'redis', OF_REDIS],
] as const)(
  "the %s drivers are led to the run's stores, where the bug fails and its twin passes",
  async ([environment, command, stores, drivers]) => {
    // A developer's PostgreSQL may have the usual port of 127.0.0.1.
    const host = `127.95.${randomInt(255)}.${randomInt(1, 255)}`;
    const [named, usual] = [await decoy(), await decoy({ host, port: 5432 })];
    const { run } = copyOf(
      await project('drivers', environment, command, stores, { DECOY_PORT: named.port, DECOY_HOST: host }),
    );

    const { failedInWorkers, said, endpoints, tests } = await run('races');

    const twins = drivers.map((name) => ({
      [`POST /${name}/{id}/spend`]: 'failed',
      [`POST /${name}/{id}/redeem`]: 'passed',
    }));
    expect(endpoints, said).toEqual(Object.assign({}, ...twins));
    expect(tests, said).toMatchObject({ failed: [], runs: 1 });
    expect(failedInWorkers, said).toEqual([]);
    expect([named.seen, usual.seen]).toEqual([UNTOUCHED, UNTOUCHED]);
  },
);

test.for([
  ['pg8000', 'postgres', 'cannot be led'],
  ['pymongo', 'postgres', 'add mongodb to --with'],
  ['redis', 'postgres', 'add redis to --with'],
] as const)('%s stops the run before it sends a byte to a foreign store', async ([driver, stores, reason]) => {
  const { port, seen } = await decoy();
  const { run } = copyOf(await project('drivers', 'newest', `connect ${driver}`, stores, { DECOY_PORT: port }));

  const { said, status } = await run('--try');

  expect(said).toContain(`127.0.0.1:${port}`);
  expect(said).toContain(reason);
  expect(status).toBeGreaterThan(1);
  expect(seen.bytes).toBe(0);
});

test("Django's SQLite is not swapped without a driver", async () => {
  const { run } = copyOf(await project('django-cards', 'quick', 'django test --settings settings', 'mysql'));

  expect((await run('--try')).said).toContain("pip install 'mysqlclient'");
});

test('other tests on SQLite get the fix', async () => {
  const { run } = copyOf(await project('guards', 'newest', 'pytest test_only_sqlite.py', 'postgres'));

  expect((await run('--try')).said).toMatch(
    /use SQLite.*; WORDS_DB_URL in test_only_sqlite\.py:\d+ .* SQLite as the production database is not supported/,
  );
});

test('a hook that does not fit names the version and the internal', async () => {
  const { run } = copyOf(
    await project('guards', 'quick', 'use_misfit', 'postgres', { PYTHONPATH: 'misfit/site-packages' }),
  );

  expect((await run('--try')).said).toMatch(/does not fit pymysql 99\.0 .*'connect'.* a tested version \(PyMySQL 1\.2/);
});
