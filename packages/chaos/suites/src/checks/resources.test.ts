import { type At, end, faultEvent, historyAt, invoke, phase, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { availableFor } from './available-for.ts';
import { noLeak } from './no-leak.ts';

describe('no-leak', () => {
  const held = (descriptors: number) => said('n1', 'resources', { descriptors, threads: 4 });
  const verdictOf = (before: number, after: number) =>
    noLeak().check(historyAt([0, phase('baseline')], [1, held(before)], [2, phase('final-reads')], [3, held(after)]));

  test('passes when a node holds about what it held before', () => {
    expect(verdictOf(20, 23)).toMatchObject({
      verdict: 'pass',
      measured: [{ resource: 'descriptors' }, { resource: 'threads' }],
    });
  });

  test('fails when it holds more', () => {
    expect(verdictOf(20, 24)).toMatchObject({
      verdict: 'fail',
      reason: 'n1 held 20 descriptors before the faults and holds 24 afterwards, 3 more are allowed',
    });
  });

  test.each([
    ['pass', 'a pool that fills once', [29, 37, 34, 34], [34, 34, 34, 34], 34],
    ['pass', 'a pool that fills slowly', [29, 31, 33, 34], [34, 34, 34, 34], 34],
    ['pass', 'a pool that the last fault fills', [29, 29, 29, 38], [38, 38, 38, 38], 38],
    ['pass', 'a sound node of etcd, after its final reads', [29, 30, 28, 32, 32], [34, 34, 32, 33, 31], 36],
    ['pass', 'connections that come and go under load', [29, 29, 29, 29], [30, 31, 30, 32, 31], 37],
    ['fail', 'growth with each fault', [29, 34, 39, 44], [44, 44, 44, 44], 44],
    ['fail', 'growth with each fault, among connections that come and go', [29, 34, 39, 44], [47, 44, 46, 44], 49],
    ['fail', 'growth under load, which restarts reset', [60, 20, 90, 20], [30, 50, 70, 90], 90],
  ])('where pools are allowed, says %s of %s', (verdict, _, [before, ...byFault], byLoad, atEnd) => {
    const events = [
      phase('baseline'),
      held(before!),
      phase('harm'),
      ...byFault.map(held),
      phase('recovery'),
      ...byLoad.map(held),
      phase('final-reads'),
      held(atEnd),
    ];
    const history = historyAt(...events.map((event, atMs): At => [atMs, event]));

    expect(noLeak().relaxedTo!({ loadShare: 1 }).check(history).verdict).toBe(verdict);
  });

  test('is inconclusive when a node does not tell, or nobody does', () => {
    expect(noLeak().check(historyAt([0, phase('baseline')], [1, held(3)])).verdict).toBe('inconclusive');
    expect(noLeak().check(historyAt([0, phase('baseline')])).verdict).toBe('inconclusive');
  });
});

describe('available', () => {
  const check = availableFor({ share: 0.75, phase: 'harm' });
  const operation = (process: number, type: 'ok' | 'fail' | 'info', error?: string): readonly At[] => [
    [process, invoke(process)],
    [process, end(process, type, error === undefined ? {} : { error })],
  ];
  const verdictOf = (...events: readonly (readonly At[])[]) =>
    check.check(historyAt([0, phase('harm')], ...events.flat()));

  test('passes when enough was served; an answer that an expectation did not hold is one', () => {
    const events = [
      operation(1, 'ok'),
      operation(2, 'ok'),
      operation(3, 'fail', 'mismatch'),
      operation(4, 'info', 'late'),
    ];

    expect(verdictOf(...events)).toMatchObject({ verdict: 'pass', measured: [{ share: 0.75, operations: 4 }] });
  });

  test('fails when too little was', () => {
    expect(verdictOf(operation(1, 'ok'), operation(2, 'info', 'late'))).toMatchObject({
      verdict: 'fail',
      reason: '50.0 % of 2 operations were served in phase "harm", needed are 75.0 %',
    });
  });

  test('is inconclusive when nothing was asked', () => {
    expect(verdictOf().verdict).toBe('inconclusive');
  });
});

test('a promised failover excuses one outage for each fault, and no longer one', () => {
  /** One write a second: `+` is acknowledged. */
  const verdictOf = (writes: string, failoverMs?: number) => {
    const events = [...writes].flatMap((sign, second): At[] => [
      [1_000 * second, invoke(second, { f: 'write' })],
      [1_000 * second, end(second, sign === '+' ? 'ok' : 'fail', { f: 'write' })],
    ]);
    const history = historyAt([0, phase('harm')], [0, faultEvent('crash', 'proved', { nodes: ['n1'] })], ...events);
    return availableFor({ share: 0.9, phase: 'harm' }).relaxedTo!({ failoverMs, loadShare: 1 }).check(history).verdict;
  };

  expect(verdictOf('++---++')).toBe('fail');
  expect(verdictOf('++---++', 5_000)).toBe('pass');
  expect(verdictOf('++---++', 3_000)).toBe('fail');
  expect(verdictOf('++---++--+', 5_000)).toBe('fail');
});
