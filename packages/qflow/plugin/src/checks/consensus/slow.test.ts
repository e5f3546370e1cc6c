import { degradesAtMost } from '@qflow/suites';
import { type At, end, faultEvent, historyAt, invoke, phase, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { routedAround } from './routed-around.ts';

/** Operations due one after the other, each of which takes so long. */
const operations = (count: number, fromMs: number, tookMs: number, node = 'n1'): readonly At[] =>
  Array.from({ length: count }, (_, place): readonly At[] => {
    const atMs = fromMs + place;
    return [
      [atMs, { ...invoke(fromMs + place, { node }), due: atMs * 1e6 } as At[1]],
      [atMs + tookMs, end(fromMs + place, 'ok', { node })],
    ];
  }).flat();
/** In the order of time, as a history is. */
const sorted = (...events: readonly At[]) => historyAt(...[...events].sort(([one], [other]) => one - other));
const before: readonly At[] = [[0, phase('baseline')], ...operations(50, 1, 10)];

describe('degrades-at-most', () => {
  const check = degradesAtMost({ factor: 3, baselineAtLeastMs: 5 });

  test('passes when the slowest hundredth stays within the factor', () => {
    expect(check.check(sorted(...before, [1_000, phase('harm')], ...operations(100, 1_001, 29)))).toMatchObject({
      verdict: 'pass',
      measured: [{ p99BaselineMs: 10, p99HarmMs: 29, allowedMs: 30 }],
    });
  });

  test('fails when it does not', () => {
    const history = sorted(...before, [1_000, phase('harm')], ...operations(100, 1_001, 31));

    expect(check.check(history)).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('up to 31 ms') });
  });

  test('leaves out what was sent to the victim itself', () => {
    const harm: readonly At[] = [
      [1_000, phase('harm')],
      [1_000, faultEvent('processes.slow', 'invoked', { node: 'n2' })],
      [1_001, faultEvent('slow', 'proved', { nodes: ['n2'] })],
    ];
    const history = sorted(...before, ...harm, ...operations(100, 1_002, 20), ...operations(50, 1_200, 900, 'n2'));

    expect(check.check(history)).toMatchObject({ verdict: 'pass', measured: [{ operations: 100 }] });
  });

  test('is inconclusive with too few operations', () => {
    expect(check.check(sorted(...before, [1_000, phase('harm')])).verdict).toBe('inconclusive');
  });
});

describe('routed-around', () => {
  const check = routedAround({ fault: 'slow' });
  const slowed: readonly At[] = [
    [10, faultEvent('processes.slow', 'invoked', { node: 'n2' })],
    [30, faultEvent('slow', 'proved', { nodes: ['n2'] })],
  ];
  const healed: At = [90, faultEvent('slow', 'healed', { nodes: ['n2'] })];

  test('passes when another one skips the slow one, before its harm was proved or after', () => {
    const history = sorted(...slowed, [20, said('n1', 'leader-skipped', { leader: 1 })], healed);

    expect(check.check(history)).toEqual({ verdict: 'pass', measured: [{ victim: 'n2', by: 'n1', afterMs: 10 }] });
  });

  test.each([
    ['nobody does', []],
    ['only the slow one says so', [[20, said('n2', 'leader-skipped', { leader: 1 })]]],
    ['another one is skipped', [[20, said('n1', 'leader-skipped', { leader: 2 })]]],
    ['it comes after the healing', [[95, said('n1', 'leader-skipped', { leader: 1 })]]],
  ] as const)('fails when %s', (_, events) => {
    expect(check.check(sorted(...slowed, ...(events as unknown as readonly At[]), healed)).verdict).toBe('fail');
  });

  test('passes when as many as wanted are passed over, be it not all', () => {
    const next: readonly At[] = [[100, faultEvent('slow', 'proved', { nodes: ['n3'] })]];
    const history = sorted(...slowed, [20, said('n1', 'leader-skipped', { leader: 1 })], healed, ...next);

    expect(routedAround({ fault: 'slow', atLeast: 1 }).check(history).verdict).toBe('pass');
    expect(routedAround({ fault: 'slow', atLeast: 2 }).check(history).verdict).toBe('fail');
    expect(check.check(history).verdict).toBe('fail');
  });

  test('is inconclusive when nobody was slow', () => {
    expect(check.check(sorted(healed)).verdict).toBe('inconclusive');
  });
});
