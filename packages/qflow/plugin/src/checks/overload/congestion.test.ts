import { type At, end, faultEvent, historyAt, invoke, phase, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { consensusNotStarved } from './consensus-not-starved.ts';
import { queuesBounded } from './queues-bounded.ts';

describe('consensus-not-starved', () => {
  const check = consensusNotStarved({ withinMs: 100 });
  const flooded = (...events: readonly At[]) =>
    check.check(
      historyAt([0, faultEvent('links.message-flood', 'invoked', { rule: 'rule-1' })], ...events, [
        1_000,
        faultEvent('links.remove', 'invoked', { rule: 'rule-1' }),
      ]),
    );
  const final = (atMs: number): At => [atMs, said('n1', 'finalized', { view: atMs })];

  test('passes with the longest wait, whosever blocks they were', () => {
    expect(flooded([10, invoke(1)], final(70), [80, end(1, 'ok')], [200, invoke(1)], final(290))).toEqual({
      verdict: 'pass',
      measured: [{ times: 1, operations: 2, longestMs: 90, withinMs: 100 }],
    });
  });

  test('fails when nothing becomes final for too long after something was asked', () => {
    expect(flooded([10, invoke(1)], final(5), final(111))).toMatchObject({
      verdict: 'fail',
      reason: 'under a flood of the links no block became final for 101 ms, allowed are 100 ms',
      evidence: [{ f: 'links.message-flood' }],
    });
  });

  test('does not mind quiet while nobody asks, or an operation whose time was not over', () => {
    expect(flooded([10, invoke(1)], final(20), [950, invoke(2)]).verdict).toBe('pass');
  });

  test('takes the healing of everything for the end of a flood', () => {
    const history = historyAt(
      [0, faultEvent('links.message-flood', 'invoked', { rule: 'rule-1' })],
      [10, invoke(1)],
      final(20),
      [200, phase('heal')],
      [210, invoke(2)],
      [900, invoke(3)],
    );
    expect(check.check(history).verdict).toBe('pass');
  });

  test.each([
    ['no link was flooded', historyAt([10, invoke(1)], final(20))],
    [
      'nobody asked for anything meanwhile',
      historyAt([0, faultEvent('links.message-flood', 'invoked', { rule: 'r' })], final(20), [900, phase('heal')]),
    ],
  ])('is inconclusive when %s', (_, history) => {
    expect(check.check(history).verdict).toBe('inconclusive');
  });
});

describe('queues-bounded', () => {
  const check = queuesBounded({ withinBytes: 100_000 });
  const depth = (atMs: number, traffic: string, bytes: number): At => [
    atMs,
    said('n2', 'queue-depth', { peer: 0, traffic, bytes }),
  ];

  test('passes with the longest queue of each class', () => {
    expect(
      check.check(historyAt(depth(1, 'bulk', 40_000), depth(2, 'bulk', 90_000), depth(3, 'requests', 33_000))),
    ).toEqual({
      verdict: 'pass',
      measured: [
        { traffic: 'bulk', greatestBytes: 90_000 },
        { traffic: 'requests', greatestBytes: 33_000 },
      ],
    });
  });

  test('fails with the node whose queue went beyond', () => {
    expect(check.check(historyAt(depth(1, 'bulk', 40_000), depth(2, 'consensus', 131_072)))).toMatchObject({
      verdict: 'fail',
      reason: '131072 bytes of consensus waited at n2 for one peer, and 100000 may',
    });
  });

  test('is inconclusive when nothing had to wait', () => {
    expect(check.check(historyAt([1, said('n2', 'finalized')])).verdict).toBe('inconclusive');
  });
});
