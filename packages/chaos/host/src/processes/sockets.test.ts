import { once } from 'node:events';
import { expect, test } from 'vitest';
import { signal } from './signals.ts';
import { serverAmong } from './sockets.ts';
import { spawnProcess } from './spawned-process.ts';

const server = `require('net').createServer().listen(0, '127.0.0.1', function () { console.log(this.address().port) })`;

test('of a shell and the server that it has started, the server is meant', async () => {
  const { identity, child, exited } = await spawnProcess({
    executable: '/bin/sh',
    arguments: ['-c', '"$1" -e "$2"; true', 'shell', process.execPath, server],
    environment: {},
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const group = { ...identity, reach: 'group' } as const;
  try {
    const [said] = await once(child.stdout!, 'data');
    const found = serverAmong(group, Number(String(said)));
    expect(found.pid).not.toBe(identity.pid);
    expect(serverAmong(group, 1)).toEqual(group);
  } finally {
    signal(group, 'SIGKILL');
    await exited;
  }
});
