// Real servers and their own clients, through the decoders: which calls count as writes?
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { findProgram } from '@qflow/host';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../tests/support/needs.ts';
import { decode } from './decode.ts';
import { purposeOfResponse } from './packets.ts';
import { host, postgresProgram, run, type Server, startPostgres, startRedis } from './testing/servers.ts';
import { CallLog } from './wire/call-log.ts';
import type { Purpose } from './wire/response-loss.ts';
import { type Completed, Session } from './wire/session.ts';

let real: Server;
const starting = (start: () => Promise<Server>) => async () => {
  real = await start();
  return real.stop;
};

async function proxy() {
  const seen = { purposes: [] as Purpose[], ofRelay: [] as Purpose[] };
  class Recording extends Session {
    override respond(bytes: Buffer, completed: readonly Completed[]): void {
      seen.purposes.push(...completed.map(({ purpose }) => purpose));
      seen.ofRelay.push(purposeOfResponse(bytes.toString('latin1')));
      super.respond(bytes, completed);
    }
  }
  const server = createServer((caller) => {
    const dependency = connect(real.port, host);
    const close = () => void caller.destroy();
    const wire = {
      toDependency: (bytes: Buffer) => void dependency.write(bytes),
      toCaller: (bytes: Buffer) => void caller.write(bytes),
      end: close,
      reset: close,
    };
    const decoder = decode(new Recording(wire, new CallLog(), () => undefined));
    caller
      .on('data', decoder.fromCaller)
      .on('error', close)
      .on('close', () => dependency.destroy());
    dependency.on('data', decoder.fromDependency).on('error', close);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { seen, port: (server.address() as { port: number }).port };
}

describe('PostgreSQL', needs(existsSync(postgresProgram('initdb')), 'PostgreSQL: apt-get install postgresql'), () => {
  const psql = (port: number, sql: string) =>
    run(postgresProgram('psql'), ['-X', `postgres://postgres@${host}:${port}`, '-c', sql]);
  beforeAll(starting(startPostgres));
  beforeAll(async () => void (await psql(real.port, 'CREATE TABLE t (a serial, update text)')));
  const insert = 'WITH x AS (INSERT INTO t VALUES (1) RETURNING a) SELECT * FROM x';

  // The third column is the relay's verdict, which has only the response.
  test.each([
    [insert, 'write', 'read'],
    ['with x as (select 1) insert into t select * from x', 'write', 'write'],
    ['WITH x AS (UPDATE ONLY public."t" AS u SET a = 2 RETURNING a) TABLE x', 'write', 'read'],
    ["/* ' /* nested */ ; */ WITH x AS (-- it's\nDELETE FROM t RETURNING a) TABLE x", 'write', 'read'],
    [`SELECT ';'; ${insert}`, 'write', 'read'],
    ['SELECT 1 AS a INTO copied', 'write', 'read'],
    ['CREATE TABLE made AS SELECT 1', 'write', 'read'],
    ['EXPLAIN ANALYZE INSERT INTO t VALUES (1)', 'write', 'read'],
    ['EXPLAIN (COSTS off, ANALYZE) UPDATE t SET a = 1', 'write', 'read'],
    [`PREPARE p AS ${insert}; EXECUTE p`, 'write', 'read'],
    ["SELECT setval('t_a_seq', 1)", 'write', 'read'],
    ['TRUNCATE t', 'write', 'write'],
    ['BEGIN; INSERT INTO t VALUES (1); COMMIT AND CHAIN', 'write', 'write'],
    ['INSERT INTO t VALUES (1); SELECT 1', 'write', 'write'],
    [`PREPARE p AS ${insert}`, 'read', 'read'],
    ['EXPLAIN INSERT INTO t VALUES (1)', 'read', 'read'],
    ['EXPLAIN (ANALYZE false) DELETE FROM t', 'read', 'read'],
    [`SELECT ' INTO ', E'\\' INTO ', $q$ $$ INTO $q$ AS " INTO " -- INTO x`, 'read', 'read'],
    ['SELECT (update), 1 AS into FROM t FOR UPDATE', 'read', 'read'],
    ['COPY t TO STDOUT', 'read', 'write'],
    [`BEGIN; ${insert}`, 'read', 'read'],
    ['BEGIN; INSERT INTO t VALUES (1); ROLLBACK', 'read', 'read'],
    ['INSERT INTO t VALUES (1); SELECT 1/0', 'read', 'read'],
  ])('%s is a %s', async (sql, purpose, ofRelay) => {
    const { seen, port } = await proxy();
    await psql(port, sql).catch(({ stderr }) => expect(stderr).toContain('division by zero'));

    expect([seen.purposes, seen.ofRelay.at(-1)]).toEqual([['setup', purpose], ofRelay]);
  });
});

describe('Redis', needs(Boolean(findProgram('redis-server')), 'Redis: apt-get install redis-server'), () => {
  beforeAll(starting(startRedis));

  test.each([
    [
      ['HELLO 3', 'SUBSCRIBE a b', 'PUBLISH a 1', 'SCAN 0', 'UNSUBSCRIBE', 'SET k 1'],
      'setup setup write read setup write',
    ],
    [
      ['SUBSCRIBE a b', 'PSUBSCRIBE c', 'PING', 'UNSUBSCRIBE', 'PUNSUBSCRIBE c', 'SET k 1', 'MGET k'],
      'setup setup setup setup setup write read',
    ],
    [['MULTI', 'GET k', 'EXEC', 'MULTI', 'SET k 1', 'EXEC'], 'read setup read read setup write'],
  ])('the replies to %j stay paired', async (commands, expected) => {
    const { seen, port } = await proxy();
    const encoded = (words: string[]) =>
      `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
    const client = connect(port, '127.0.0.1');
    onTestFinished(() => void client.destroy());
    const replies: Buffer[] = [];
    client.on('data', (bytes) => replies.push(bytes));
    client.write([...commands, 'ECHO last'].map((line) => encoded(line.split(' '))).join(''));

    await expect.poll(() => replies.join('')).toContain('last');
    expect(seen.purposes.join(' ')).toBe(`${expected} read`);
  });
});
