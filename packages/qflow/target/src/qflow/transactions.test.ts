import type { Cluster } from '@qflow/core';
import { MISMATCH, recordHistory } from '@qflow/core';
import { simulation } from '@qflow/environments';
import type { Json } from '@qflow/ports';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { qflow } from './qflow.ts';
import { planOf } from './transactions.ts';

let cluster: Cluster;
beforeEach(async () => {
  const run = { size: 4, seed: 3, runId: 'transactions', history: recordHistory() };
  cluster = await simulation().deploy({ target: qflow(), ...run });
});
afterEach(() => cluster.stop());

const apply = (node: number, f: string, value: Json) => cluster.client(cluster.nodes[node]!).apply({ f, value }, 2_000);

test('a transaction sees the lists as they were, and what it has appended itself', async () => {
  expect(
    await apply(0, 'txn', [
      ['append', 'x', 'a'],
      ['append', 'y', 'b'],
    ]),
  ).toMatchObject({ type: 'ok' });
  const steps = [
    ['r', 'x', null],
    ['append', 'x', 'c'],
    ['r', 'x', null],
    ['r', 'z', null],
  ];

  expect(await apply(1, 'txn', steps)).toMatchObject({
    type: 'ok',
    value: [
      ['r', 'x', ['a']],
      ['append', 'x', 'c'],
      ['r', 'x', ['a', 'c']],
      ['r', 'z', []],
    ],
  });
  expect(
    await apply(2, 'txn', [
      ['r', 'x', null],
      ['r', 'y', null],
    ]),
  ).toMatchObject({
    type: 'ok',
    value: [
      ['r', 'x', ['a', 'c']],
      ['r', 'y', ['b']],
    ],
  });
});

test('of two that change what both have read, one commits, and the other surely did not happen', async () => {
  const outcomes = await Promise.all(
    [0, 1].map((node) =>
      apply(node, 'txn', [
        ['r', 'x', null],
        ['append', 'x', `of-${node}`],
      ]),
    ),
  );

  expect(outcomes.map(({ type }) => type).sort()).toEqual(['fail', 'ok']);
  expect(outcomes.find(({ type }) => type === 'fail')).toMatchObject({ error: MISMATCH });
});

test('money moves between accounts, and only what is there', async () => {
  const transfer = (amount: number) => apply(0, 'transfer', { from: 'a1', to: 'a2', amount, opening: 100 });

  expect(await transfer(70)).toMatchObject({ type: 'ok', value: { amount: 70 } });
  expect(await transfer(31)).toMatchObject({ type: 'fail', error: MISMATCH });
  expect(await apply(3, 'read', { a1: 100, a2: 100, a3: 100 })).toMatchObject({
    type: 'ok',
    value: { a1: 30, a2: 170, a3: 100 },
  });
});

test('one that could not even read has changed nothing', async () => {
  await cluster.processes!.pause(cluster.nodes[0]!);
  await cluster.processes!.pause(cluster.nodes[1]!);

  expect(
    await apply(2, 'txn', [
      ['r', 'x', null],
      ['append', 'x', 'a'],
    ]),
  ).toMatchObject({ type: 'fail' });
  expect(await apply(2, 'txn', [['append', 'x', 'b']])).toMatchObject({ type: 'info' });
});

test('operations of registers are no transactions, and an unknown step is refused', async () => {
  expect(planOf({ f: 'read', key: 'r1', value: null })).toBeNull();
  expect(planOf({ f: 'read', value: null })).toBeNull();
  expect(await apply(0, 'txn', [['w', 'x', 'a']])).toMatchObject({
    type: 'fail',
    error: '"w" is no step of a transaction: there are r, append',
  });
});
