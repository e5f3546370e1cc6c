import { once } from 'node:events';
import { mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { project, withPostgres } from './run.ts';

const options = { ...withPostgres, timeout: 120_000 };
const traffic = { run: ['curl', '-fsS', '-X', 'POST', '{url}/orders'] };

/** Runs `races` beside a server of the developer's. */
async function besideBooks(WAY: string, keys: object, hasNamespaces = true) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'Books-')));
  const BOOKS = join(folder, 'socket');
  let bookings = 0;
  const books = createServer((_, response) => response.end(`${++bookings}`));
  await once(books.listen(BOOKS), 'listening');
  onTestFinished(() => {
    books.close();
    rmSync(folder, { recursive: true });
  });
  if (!hasNamespaces) symlinkSync('/bin/false', join(folder, 'unshare'));
  const target = {
    start: [process.execPath, join(import.meta.dirname, 'sockets/server.mjs')],
    services: { db: 'postgres' },
    env: { PORT: '{port}', DB: '{db}', BOOKS, WAY },
    ...keys,
  };
  const ended = await project({ target }, { PATH: `${folder}:${process.env.PATH}` }).run('races');
  return { ...ended, bookings, isNamed: ended.said.includes(`the Unix socket ${BOOKS}`) };
}

test.each([
  ['a program without an adapter, in a namespace', 'curl', true],
  ['an open connection, without a namespace', 'pool', false],
])('only the recorded request reaches a Unix socket of the machine: %s', options, async (_, way, hasNamespaces) => {
  const { said, status, endpoints, bookings, isNamed } = await besideBooks(way, { traffic }, hasNamespaces);

  expect({ status, bookings, isNamed }, said).toEqual({ status: 3, bookings: 1, isNamed: true });
  expect(endpoints).toEqual({ 'POST /orders': 'status-differs' });
});

test('no written operation reaches a Unix socket of the machine, also with "outside"', options, async () => {
  const operations = { order: { write: 'POST /orders {"name": {value}}' } };

  const { said, status, bookings, isNamed } = await besideBooks('curl', { operations, outside: {} });

  expect({ status, bookings, isNamed }, said).toEqual({ status: 3, bookings: 0, isNamed: true });
});
