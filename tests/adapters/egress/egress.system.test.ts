import { once } from 'node:events';
import { statSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { outside } from '../node/outside.ts';
import { decoy } from '../python/decoy.ts';
import { guarded } from './guarded.ts';

const node = [process.execPath, 'dial.mjs'] as const;
const python = ['python3', 'dial.py'] as const;

const refusalOf = (port: string) => expect.stringMatching(`^ECONNREFUSED .*127.0.0.1:${port}.* under "outside"`);

describe.each([
  ['Node.js', node, python],
  ['Python', python, node],
])('a server in %s', (_, dial: readonly [string, string], other: readonly [string, string]) => {
  test('has each attempt at an unnamed port refused and logged', async () => {
    const { port, seen } = await decoy();
    const { received, variables } = await outside();
    const udp = variables.OUTSIDE_UDP_PORT;
    const { run, addresses } = guarded();

    const said = await run(...dial, `tcp:${port}`, `tcp:${port}`, `udp-connect:${udp}`, `udp:${udp}`);

    expect(said).toEqual([refusalOf(port), refusalOf(port), 'passed', refusalOf(udp)]);
    expect(addresses()).toEqual([port, port, udp].map((one) => `localhost:${one}`));
    expect([seen.connections, received]).toEqual([0, []]);
  });

  test('reaches its ports, its routes, and the listeners of its processes', async () => {
    const [named, real, gateway] = await Promise.all([decoy(), decoy(), decoy()]);
    const routes = [{ host: 'localhost', port: Number(real.port), to: Number(gateway.port) }];
    const { start, run, addresses, pids } = guarded({ ports: [Number(named.port)], routes });
    const sibling = start(...other, 'listen');
    const siblingPort = Number(await once(sibling.child.stdout!, 'data'));

    const said = await run(...dial, `tcp:${named.port}`, `tcp:${real.port}`, `tcp:${siblingPort}`, 'own', 'child');

    expect(said).toEqual(Array(5).fill('passed'));
    await expect.poll(() => [named, real, gateway].map(({ seen }) => seen.connections)).toEqual([1, 0, 1]);
    expect(addresses()).toEqual([]);
    expect(pids()).toEqual([sibling.child.pid, expect.any(Number)]);
    await sibling;
  });

  test('has an older Unix socket refused and logged, and reaches its own', async () => {
    const older = guarded();
    const { seen } = await decoy({ path: older.socket });
    const { run, socket, addresses } = guarded({ sockets: { listening: [], beforeMs: Date.now() + 1 } });
    symlinkSync(older.socket, socket);

    const said = await run(...dial, 'unix', 'own-unix');

    expect(said).toEqual([expect.stringMatching(`^ECONNREFUSED .*${older.socket}.* under "services"`), 'passed']);
    expect([addresses(), seen.connections]).toEqual([[older.socket], 0]);
  });

  test('without "outside" connects as ever, and logs each address once', async () => {
    const { port, seen } = await decoy();
    const { run, addresses } = guarded({ refuses: false });

    expect(await run(...dial, `tcp:${port}`, `tcp:${port}`, 'own')).toEqual(Array(3).fill('passed'));
    expect(addresses()).toEqual([`localhost:${port}`]);
    await expect.poll(() => seen.connections).toBe(2);
  });

  test('keeps its guard where the log cannot be written', async () => {
    const { port } = await decoy();
    const { run } = guarded({ logFile: '/dev/null/log' });

    expect(await run(...dial, `tcp:${port}`, 'own')).toEqual([refusalOf(port), 'passed']);
  });

  test('adds nothing to a full log', async () => {
    const { port } = await decoy();
    const { run, logFile } = guarded();
    writeFileSync(logFile, '');
    truncateSync(logFile, 2 ** 24);

    expect(await run(...dial, `tcp:${port}`)).toEqual([refusalOf(port)]);
    expect(statSync(logFile).size).toBe(2 ** 24);
  });
});

test('a fork and a launcher log their pids', async () => {
  const { run, pids } = guarded();

  await run(...python, 'fork');
  await run('npm', '--version');

  expect(new Set(pids()).size).toBe(3);
});
