import type { Cluster } from '@qflow/core';
import { recordHistory } from '@qflow/core';
import { simulation } from '@qflow/environments';
import type { Json } from '@qflow/ports';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { qflow } from './qflow.ts';

let cluster: Cluster;
beforeEach(async () => {
  const run = { size: 4, seed: 3, runId: 'broadcast', history: recordHistory() };
  cluster = await simulation().deploy({ target: qflow(), ...run });
});
afterEach(() => cluster.stop());

const clientOf = (node: number) => {
  const client = cluster.client(cluster.nodes[node]!);
  return (f: string, value: Json = null) => client.apply({ f, value }, 2_000);
};

test('what is published at one node is read on every node, and each client reads on from where it stopped', async () => {
  const [first, third] = [clientOf(0), clientOf(2)];
  expect(await first('publish', 'a')).toEqual({ type: 'ok', value: 'a', node: 'n1' });
  await cluster.clock.sleep(100);
  expect(await third('deliveries')).toMatchObject({ type: 'ok', value: [{ place: 1, id: 'a' }], node: 'n3' });
  await third('publish', 'b');
  expect(await third('deliveries')).toMatchObject({ type: 'ok', value: [{ place: 2, id: 'b' }] });
  expect(await clientOf(2)('deliveries')).toMatchObject({ type: 'ok', value: [{ id: 'a' }, { id: 'b' }] });
});

test('nodes that do not know of each other yet whether they have the same are told apart', async () => {
  const delivered = async () => new Set((await cluster.observe(1_000)).map((seen) => seen.digests?.events)).size;
  await clientOf(0)('publish', 'a');
  expect(await delivered()).toBeGreaterThan(1);
  await cluster.clock.sleep(1_000);
  expect(await delivered()).toBe(1);
});

test('a node is asked alone: while it is down, nothing happens anywhere', async () => {
  await cluster.processes!.kill(cluster.nodes[2]!);
  expect(await clientOf(2)('publish', 'c')).toMatchObject({ type: 'fail', node: 'n3' });
  expect(await clientOf(0)('deliveries')).toMatchObject({ type: 'ok', value: [] });
});
