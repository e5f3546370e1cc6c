import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { redisClient } from './client.ts';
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

async function nodeWith(role: string, value: string): Promise<string> {
  const server = createServer((socket) => socket.once('data', () => socket.end(`+${value}\r\n*1\r\n+${role}\r\n`)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `redis://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a read passes over a replica, whose data may be stale', async () => {
  const endpoints = [await nodeWith('slave', 'old'), await nodeWith('master', 'new')];
  const client = redisClient({ confirmedBy: 0 }, { first: 0, endpoints: () => endpoints });

  expect(await client.apply({ f: 'read', key: 'r1', value: null }, 60_000)).toEqual({
    type: 'ok',
    value: 'new',
    node: 'n2',
  });
});
