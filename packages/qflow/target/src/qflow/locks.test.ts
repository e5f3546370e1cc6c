import type { Cluster } from '@qflow/core';
import { MISMATCH, recordHistory } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { qflow } from './qflow.ts';

let cluster: Cluster;
beforeEach(async () => {
  const run = { size: 4, seed: 3, runId: 'locks', history: recordHistory() };
  cluster = await simulation().deploy({ target: qflow(), ...run });
});
afterEach(() => cluster.stop());

const write = (node: number, value: string, standsStillMs = 0, withinMs = 4_000) =>
  cluster
    .client(cluster.nodes[node]!)
    .apply({ f: 'guarded-write', key: 'l', value: { value, leaseMs: 200, standsStillMs } }, withinMs);
const read = () => cluster.client(cluster.nodes[3]!).apply({ f: 'read', key: 'l', value: null }, 2_000);

test('each holder writes under a greater token, and leaves the lock free', async () => {
  expect(await write(0, 'a')).toMatchObject({ type: 'ok', value: { value: 'a', token: 1, version: 1 } });
  const startNs = cluster.clock.nowNs();

  expect(await write(1, 'b')).toMatchObject({ type: 'ok', value: { value: 'b', token: 2, version: 2 } });
  // It did not have to wait for a lease.
  expect((cluster.clock.nowNs() - startNs) / 1e6).toBeLessThan(200);
});

test('one who stands still for longer than its lease loses the lock to who waits, and surely writes nothing', async () => {
  const late = write(0, 'late', 900);
  await cluster.clock.sleep(100);
  const startNs = cluster.clock.nowNs();

  expect(await write(1, 'next')).toMatchObject({ type: 'ok', value: { token: 2, version: 1 } });
  expect((cluster.clock.nowNs() - startNs) / 1e6).toBeGreaterThan(200);
  expect(await late).toMatchObject({ type: 'fail', error: MISMATCH });
  expect(await read()).toMatchObject({ type: 'ok', value: 'next' });
});

test('one who stands still while nobody waits still has the lock', async () => {
  expect(await write(0, 'slow', 900)).toMatchObject({ type: 'ok', value: { token: 1, version: 1 } });
});

test('one who never gets the lock, or has it for too long, surely wrote nothing', async () => {
  const holder = write(0, 'late', 5_000, 1_000);
  await cluster.clock.sleep(100);

  expect(await write(1, 'hasty', 0, 150)).toMatchObject({ type: 'fail', error: 'the lock stayed taken' });
  expect(await holder).toMatchObject({ type: 'fail', error: 'its time was over before it wrote' });
  expect(await read()).toMatchObject({ type: 'ok', value: null });
});

test('locks as such are asked for, and a refusal is an answer', async () => {
  const ask = (f: string, value: object) =>
    cluster.client(cluster.nodes[0]!).apply({ f, key: 'm', value: value as never }, 2_000);
  const acquire = (seen: object | null) => ask('acquire', { holder: 'h', leaseMs: 100, seen });

  expect(await acquire(null)).toMatchObject({ type: 'ok', value: { token: 1, renewals: 0 } });
  expect(await acquire(null)).toMatchObject({ type: 'ok', value: 'taken' });
  expect(await ask('renew', { token: 1 })).toMatchObject({ type: 'ok', value: { token: 1, renewals: 1 } });
  expect(await ask('release', { token: 2 })).toMatchObject({ type: 'ok', value: 'stale' });
  expect(await acquire({ token: 1, renewals: 1 })).toMatchObject({ type: 'ok', value: { token: 2, renewals: 0 } });
  expect(await ask('release', { token: 2 })).toMatchObject({ type: 'ok', value: 'released' });
});
