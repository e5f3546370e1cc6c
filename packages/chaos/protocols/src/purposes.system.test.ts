// Real servers and their own clients, through the decoders: which calls count as writes?
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findProgram } from '@qflow/host';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { needs } from '../../../../tests/support/needs.ts';
import { decode } from './decode.ts';
import { purposeOfResponse } from './packets.ts';
import { purposeOfCommand } from './redis/commands.ts';
import { CallLog } from './wire/call-log.ts';
import type { Purpose } from './wire/response-loss.ts';
import { type Completed, Session } from './wire/session.ts';

const run = promisify(execFile);
let place: string;
beforeAll(() => {
  place = mkdtempSync('/tmp/purposes-');
  chmodSync(place, 0o777);
  return () => rmSync(place, { recursive: true });
});

async function proxyTo(socket: string) {
  const seen = { purposes: [] as Purpose[], ofRelay: [] as Purpose[] };
  class Recording extends Session {
    override respond(bytes: Buffer, completed: readonly Completed[]): void {
      seen.purposes.push(...completed.map(({ purpose }) => purpose));
      seen.ofRelay.push(purposeOfResponse(bytes.toString('latin1')));
      super.respond(bytes, completed);
    }
  }
  const server = createServer((caller) => {
    const dependency = connect(socket);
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

async function started(program: string, words: string[], ready: string, user = {}) {
  const child = spawn(program, words, { cwd: place, ...user });
  const said: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => said.push(text));
  await vi.waitUntil(() => said.join('').toLowerCase().includes(ready), { timeout: 60_000 });
  return async () => void (await Promise.all([once(child, 'exit'), child.kill('SIGINT')]));
}

const versions = '/usr/lib/postgresql';
const bin = existsSync(versions) ? join(versions, readdirSync(versions)[0]!, 'bin') : '';

describe('PostgreSQL', needs(existsSync(join(bin, 'initdb')), 'PostgreSQL: apt-get install postgresql'), () => {
  beforeAll(async () => {
    const user = process.getuid!() === 0 ? { uid: 65_534, gid: 65_534 } : {};
    await run(join(bin, 'initdb'), ['--no-sync', '-A', 'trust', '-U', 'postgres', 'data'], { cwd: place, ...user });
    const stop = await started(
      join(bin, 'postgres'),
      ['-D', 'data', '-k', place, '-h', '', '-F'],
      'ready to accept',
      user,
    );
    await run(join(bin, 'psql'), ['-h', place, '-U', 'postgres', '-c', 'CREATE TABLE t (a int, update text)']);
    return stop;
  });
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
    const { seen, port } = await proxyTo(join(place, '.s.PGSQL.5432'));
    const psql = run(join(bin, 'psql'), ['-X', `postgres://postgres@127.0.0.1:${port}`, '-c', sql]);
    await psql.catch(({ stderr }) => expect(stderr).toContain('division by zero'));

    expect([seen.purposes, seen.ofRelay.at(-1)]).toEqual([['setup', purpose], ofRelay]);
  });
});

describe('Redis', needs(Boolean(findProgram('redis-server')), 'Redis: apt-get install redis-server'), () => {
  beforeAll(() => started('redis-server', ['--port', '0', '--unixsocket', 'redis', '--save', ''], 'ready to accept'));
  const cli = (...words: string[]) =>
    execFileSync('redis-cli', ['-s', join(place, 'redis'), ...words], { encoding: 'utf8' });

  test('every command that the server flags as read-only is a read, and every one that it flags as a write is one', () => {
    type Entry = [string, number, string[], ...unknown[]];
    const all = (JSON.parse(cli('--json', 'command')) as Entry[]).flatMap((one) => [one, ...(one[9] as Entry[])]);
    const purposesOf = (flag: string) =>
      all
        .filter(([, , flags]) => flags.includes(flag))
        .map(([full]) => full.toUpperCase().split('|'))
        .map(([name = '', sub = '']) => purposeOfCommand(name, sub));

    expect([new Set(purposesOf('readonly')), new Set(purposesOf('write'))]).toEqual([
      new Set(['read']),
      new Set(['write']),
    ]);
  });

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
    const { seen, port } = await proxyTo(join(place, 'redis'));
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
