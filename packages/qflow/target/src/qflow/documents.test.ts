import type { Cluster } from '@qflow/core';
import { recordHistory } from '@qflow/core';
import { simulation } from '@qflow/environments';
import type { Json } from '@qflow/ports';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { documentQuestionOf } from './documents.ts';
import { qflow } from './qflow.ts';

let cluster: Cluster;
beforeEach(async () => {
  const run = { size: 4, seed: 3, runId: 'documents', history: recordHistory() };
  cluster = await simulation().deploy({ target: qflow(), ...run });
});
afterEach(() => cluster.stop());

const apply = (node: number, f: string, value: Json = null) =>
  cluster.client(cluster.nodes[node]!).apply({ f, key: 'd1', value }, 2_000);

test('what is added at one node is read there at once, and on every node soon', async () => {
  expect(await apply(0, 'entries')).toEqual({ type: 'ok', value: [], node: 'n1' });
  expect(await apply(0, 'add', 'b')).toEqual({ type: 'ok', value: 'b', node: 'n1' });
  expect(await apply(0, 'entries')).toEqual({ type: 'ok', value: ['b'], node: 'n1' });
  await apply(1, 'add', 'a');
  await cluster.clock.sleep(1_000);
  for (const node of [0, 1, 2, 3]) {
    expect(await apply(node, 'entries')).toMatchObject({ type: 'ok', value: ['a', 'b'] });
  }
  const seen = await cluster.observe(1_000);
  expect(new Set(seen.map(({ digests }) => digests?.documents)).size).toBe(1);
});

test('a title is replaced, and is none of the entries', async () => {
  expect(await apply(0, 'title')).toEqual({ type: 'ok', value: null, node: 'n1' });
  await apply(0, 'add', 'a');
  await apply(0, 'rename', 'first');
  expect(await apply(0, 'rename', 'second')).toEqual({ type: 'ok', value: 'second', node: 'n1' });
  expect(await apply(0, 'title')).toEqual({ type: 'ok', value: 'second', node: 'n1' });
  expect(await apply(0, 'entries')).toEqual({ type: 'ok', value: ['a'], node: 'n1' });
});

test('nodes that do not know of each other yet whether they have the same are told apart', async () => {
  await apply(0, 'add', 'a');
  const seen = await cluster.observe(1_000);
  expect(new Set(seen.map(({ digests }) => digests?.documents)).size).toBeGreaterThan(1);
});

test('a node is asked alone: while it is down, nothing happens anywhere', async () => {
  await cluster.processes!.kill(cluster.nodes[2]!);
  expect(await apply(2, 'add', 'c')).toMatchObject({ type: 'fail', node: 'n3' });
  expect(await apply(0, 'entries')).toMatchObject({ type: 'ok', value: [] });
});

test('operations of registers are none of documents', () => {
  expect(documentQuestionOf({ f: 'read', key: 'r1', value: null })).toBeNull();
  expect(documentQuestionOf({ f: 'add', value: 'x' })).toBeNull();
  expect(documentQuestionOf({ f: 'entries', key: 'd1', value: null })).toEqual({ document: 'd1', changes: null });
});
