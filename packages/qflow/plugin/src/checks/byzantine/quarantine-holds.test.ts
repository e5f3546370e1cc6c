import { type At, historyAt, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { quarantineHolds } from './quarantine-holds.ts';

const quarantined: At = [1_000, said('n1', 'seat-quarantined', { seat: 1, view: 40, height: 38 })];
const enters = (atMs: number, view: number, leader: number, node = 'n1'): At => [
  atMs,
  said(node, 'view-entered', { view, leader }),
];
const released: At = [2_000, said('n1', 'seat-released', { seat: 1, view: 60 })];

test('passes when others lead from two views after the block on', () => {
  const history = historyAt(quarantined, enters(1_001, 41, 1), enters(1_002, 42, 2), released, enters(2_010, 65, 1));
  expect(quarantineHolds().check(history)).toMatchObject({ verdict: 'pass' });
});

test('fails when a node still follows who it knows to be in quarantine', () => {
  expect(quarantineHolds().check(historyAt(quarantined, enters(1_010, 45, 1)))).toMatchObject({
    verdict: 'fail',
    reason: 'n2 leads view 45 for n1, and is in quarantine',
  });
});

test.each([
  [0, 'pass'],
  [38, 'fail'],
])(
  'a node that starts again at height %i, and follows a seat in quarantine, gets the verdict %s',
  (height, verdict) => {
    const restart: At = [1_005, said('n1', 'started', { height })];

    const history = historyAt(quarantined, enters(1_002, 42, 2), restart, enters(1_010, 45, 1));

    expect(quarantineHolds().check(history)).toMatchObject({ verdict });
  },
);

test('says nothing of a node that has not heard of it, and without quarantine', () => {
  expect(quarantineHolds().check(historyAt(enters(1_010, 45, 1)))).toMatchObject({ verdict: 'inconclusive' });
  expect(quarantineHolds().check(historyAt(quarantined, enters(1_010, 45, 1, 'n3')))).toMatchObject({
    verdict: 'pass',
  });
});
