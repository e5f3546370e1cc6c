import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { clientAt } from '../../testing/served.ts';
import { redis } from './redis.ts';

test.each([
  ['6.0.16', false],
  ['7.0.15', true],
])('Redis %s is configured with bind-source-addr: %s', (version, isKnown) => {
  const directory = mkdtempSync(join(tmpdir(), 'redis-version-'));
  writeFileSync(join(directory, 'redis-server'), `#!/bin/sh\necho v=${version}\n`, { mode: 0o700 });
  vi.stubEnv('PATH', directory);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });

  expect(redis().target.commandLine!(0).includes('bind-source-addr')).toBe(isKnown);
});

/** A server that gives each request the next reply, and closes the connection when it has none left. */
async function nodeWith(...replies: string[]): Promise<string> {
  const server = createServer((socket) =>
    socket.on('data', () => (replies.length > 0 ? socket.write(replies.shift()!) : socket.end())),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `redis://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const as = (role: string, value: string): string => `+${value}\r\n*1\r\n+${role}\r\n`;

test('a read passes over a replica, whose data may be stale, and the client stays with the master', async () => {
  const first = await nodeWith(as('slave', 'old'), as('master', 'promoted'));
  const client = await clientAt(redis().target, [first, await nodeWith(as('master', 'a'), as('master', 'ü'))]);
  const read = () => client.apply({ f: 'read', key: 'r1', value: null }, 60_000);

  expect([await read(), await read()]).toEqual(['a', 'ü'].map((value) => ({ type: 'ok', value, node: 'n2' })));
});

test.each([
  [['-READONLY replica\r\n:0\r\n'], { type: 'ok', node: 'n2' }],
  [['+OK\r\n:0\r\n'], { type: 'info', cause: 'status', node: 'n1' }],
  [[], { type: 'info', cause: 'reset', node: 'n1' }],
  [['HTTP/1.1 400 Bad Request\r\n'], { type: 'info', error: expect.stringContaining('no reply of Redis begins') }],
])('a write goes to the next node only after a refusal: %j', async (replies, outcome) => {
  const nodes = [await nodeWith(...replies), await nodeWith('+OK\r\n:1\r\n')];
  const client = await clientAt(redis({ confirmedBy: 1 }).target, nodes);

  expect(await client.apply({ f: 'write', key: 'r1', value: 'v1' }, 60_000)).toMatchObject(outcome);
});
