import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { acquireLease } from './lease.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lease-'));
  return () => rmSync(folder, { recursive: true });
});

const attempt = () =>
  acquireLease(folder, 'serve', {
    heartbeatMs: 10,
    onHeld(holder) {
      throw new Error(holder);
    },
  });

test('a lease is refused while its holder lives, and free after its release', async () => {
  {
    using _first = await attempt();
    await expect(attempt()).rejects.toThrow(`process ${process.pid}`);
  }
  using second = await attempt();
  expect(second.isHeld()).toBe(true);
});

test('of several that find a silent holder on another machine, one takes over', async () => {
  writeFileSync(join(folder, '.serve.7.lock'), JSON.stringify({ pid: 1, host: 'elsewhere' }));
  const leases = await Promise.all([1, 2, 3].map(() => attempt().catch(() => null)));
  for (const lease of leases) lease?.[Symbol.dispose]();

  expect(leases.filter((lease) => lease !== null)).toHaveLength(1);
});

test('a lock whose pid belongs to a later process is free at once', async () => {
  using _first = await attempt();
  const path = join(folder, '.serve.1.lock');
  const holder = JSON.parse(readFileSync(path, 'utf8'));
  writeFileSync(path, JSON.stringify({ ...holder, identity: { ...holder.identity, startTime: '1' } }));

  // The first holder still sends heartbeats, so only its identity can free the lock.
  using second = await attempt();
  expect(second.isHeld()).toBe(true);
});

test('a holder learns that it has lost its lock', async () => {
  const onLost = vi.fn();
  using lease = await acquireLease(folder, 'serve', { heartbeatMs: 10, onLost });
  rmSync(join(folder, '.serve.1.lock'));

  expect(lease.isHeld()).toBe(false);
  await expect.poll(() => onLost).toHaveBeenCalledOnce();
});

test('a holder does not take a new lock of the same name for its own', async () => {
  using first = await attempt();
  rmSync(join(folder, '.serve.1.lock'));
  using second = await attempt();

  expect([first.isHeld(), second.isHeld()]).toEqual([false, true]);
});
