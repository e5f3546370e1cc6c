import type { Json } from '@qflow/checkers';
import { type At, historyAt, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { quarantinedWithin } from './quarantined-within.ts';

const byByzantineNode = (node: string, event: string, value: Json): At[1] =>
  ({ ...said(node, event, value as never), honest: false }) as At[1];
const lie = (shows = 'when-compared', node = 'n2') => byByzantineNode(node, 'lied', { shows });
const quarantined = (seat: number, node = 'n1') => said(node, 'seat-quarantined', { seat });
const check = quarantinedWithin({ withinMs: 3_000 });
const end: At = [9_000, said('n1', 'vote')];

test('passes when each Byzantine node is in quarantine in time, and says how many were', () => {
  const history = historyAt(
    [1_000, lie()],
    [1_500, lie()],
    [2_500, quarantined(1)],
    [2_600, quarantined(1, 'n3')],
    end,
  );
  expect(check.check(history)).toMatchObject({
    verdict: 'pass',
    measured: [
      { liars: 1, quarantined: 1, honestInQuarantine: 0 },
      { liar: 'n2', tookMs: 1_500 },
    ],
  });
});

test.each([
  ['nobody puts the byzantineNode into quarantine', historyAt([1_000, lie()], end)],
  ['it takes too long', historyAt([1_000, lie()], [4_500, quarantined(1)], end)],
  [
    'only the Byzantine node itself says so',
    historyAt([1_000, lie()], [1_100, byByzantineNode('n2', 'seat-quarantined', { seat: 1 })], end),
  ],
  ['one of two is left out', historyAt([1_000, lie()], [1_000, lie(undefined, 'n3')], [1_100, quarantined(1)], end)],
])('fails when %s', (_, history) => {
  expect(check.check(history)).toMatchObject({ verdict: 'fail' });
});

test.each([
  ['nobody lied', historyAt(end)],
  ['nobody could hear both', historyAt([1_000, lie('to-others')], end)],
  ['the first lie came last', historyAt([8_000, lie()], end)],
])('says nothing when %s', (_, history) => {
  expect(check.check(history)).toMatchObject({ verdict: 'inconclusive' });
});
