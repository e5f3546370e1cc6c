import { type At, end, faultEvent, historyAt, invoke, phase } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { refusesWithoutQuorum } from './refuses-without-quorum.ts';
import { servesWithinTolerance } from './serves-within-tolerance.ts';

const twoDown: readonly At[] = [
  [0, phase('harm')],
  [10, faultEvent('crash', 'proved', { nodes: ['n1'] })],
  [20, invoke(1)],
  [30, end(1, 'ok')],
  [40, faultEvent('crash', 'proved', { nodes: ['n2'] })],
];

describe('refuses-without-quorum', () => {
  const check = refusesWithoutQuorum({ tolerance: 1 });

  test.each([
    ['read', 50, 'pass'],
    ['read', 80, 'fail'],
    ['write', 50, 'fail'],
  ])('with a lease of 30 ms from 40 ms on, a %s that is served at %i ms is a %s', (f, atMs, verdict) => {
    const history = historyAt(
      ...twoDown,
      [45, { ...invoke(3), f: 'write' }],
      [atMs, { ...invoke(2), f }],
      [atMs + 1, { ...end(2, 'ok'), f }],
      [90, phase('heal')],
    );

    expect(check.relaxedTo!({ reactionMs: 30 }).check(history).verdict).toBe(verdict);
  });

  test('passes when whatever is asked without a quorum stays without an answer, or is refused', () => {
    const history = historyAt(
      ...twoDown,
      [50, invoke(2)],
      [55, invoke(3)],
      [60, end(3, 'fail')],
      [90, phase('heal')],
      [99, end(2, 'ok')],
    );

    expect(check.check(history)).toMatchObject({ verdict: 'pass', measured: [{ asked: 2 }] });
  });

  test('fails when something succeeds that was asked for without a quorum', () => {
    const history = historyAt(...twoDown, [50, invoke(2)], [60, end(2, 'ok', { node: 'n3' })], [90, phase('heal')]);

    expect(check.check(history)).toMatchObject({
      verdict: 'fail',
      reason: 'n3 answered "read" with 2 nodes down, and 1 are tolerated',
    });
  });

  test('an operation that was under way when the quorum was lost may succeed', () => {
    const history = historyAt(
      ...twoDown.slice(0, 4),
      [35, invoke(2)],
      ...twoDown.slice(4),
      [50, end(2, 'ok')],
      [60, invoke(3)],
      [90, phase('heal')],
    );

    expect(check.check(history).verdict).toBe('pass');
  });

  test('takes no node for down whose links are free again while that is not proved yet', () => {
    const freed = [
      ...twoDown.slice(0, 2),
      [30, faultEvent('links.remove', 'invoked', { rule: 'rule-1' })],
      [40, faultEvent('partition', 'proved', { nodes: ['n2'] })],
      [50, invoke(2)],
      [60, end(2, 'ok')],
    ] satisfies readonly At[];
    const judged = (...then: At[]) => check.check(historyAt(...freed, ...then, [190, phase('heal')]));

    expect(judged().verdict).toBe('inconclusive');
    const healed: readonly At[] = [
      [70, faultEvent('crash', 'healed', { nodes: ['n1'] })],
      [80, faultEvent('partition', 'healed', { nodes: ['n2'] })],
    ];
    const downAgain: readonly At[] = [[90, faultEvent('crash', 'proved', { nodes: ['n1', 'n2'] })]];
    expect(judged(...healed, ...downAgain, [100, invoke(3)]).verdict).toBe('pass');
    expect(judged(...healed, ...downAgain, [100, invoke(3)], [110, end(3, 'ok')]).verdict).toBe('fail');
  });

  test('judges harm that was proved while an earlier cut was being healed, from the end of that', () => {
    const cut = (atMs: number, stage: 'proved' | 'healed', nodes: readonly string[]): At => [
      atMs,
      faultEvent('partition', stage, { nodes: [...nodes] }),
    ];
    const history = (...then: readonly At[]) =>
      historyAt(
        [0, phase('harm')],
        cut(10, 'proved', ['n1']),
        [20, faultEvent('links.remove', 'invoked', { rule: 'rule-1' })],
        cut(30, 'proved', ['n1', 'n2', 'n3']),
        // Nobody can say yet who reaches whom.
        [32, invoke(1)],
        [34, end(1, 'ok')],
        cut(40, 'healed', ['n1']),
        [50, invoke(2)],
        ...then,
        [90, phase('heal')],
      );

    expect(check.check(history())).toMatchObject({ verdict: 'pass', measured: [{ asked: 1 }] });
    expect(check.check(history([60, end(2, 'ok')])).verdict).toBe('fail');
  });

  test('other rules than cuts leave no doubt of who is down', () => {
    const slowed = [
      [5, faultEvent('links.delay', 'invoked', { rule: 'rule-1' })],
      ...twoDown.slice(1),
      [45, faultEvent('links.remove', 'invoked', { rule: 'rule-1' })],
    ] satisfies readonly At[];

    expect(check.check(historyAt(...slowed, [50, invoke(2)], [90, phase('heal')])).verdict).toBe('pass');
  });

  test.each([
    ['the quorum was never lost', twoDown.slice(0, 4)],
    ['no request was sent without one', twoDown],
  ])('is inconclusive when %s', (_, events) => {
    expect(check.check(historyAt(...events)).verdict).toBe('inconclusive');
  });
});

describe('serves-within-tolerance', () => {
  const check = servesWithinTolerance({ tolerance: 1, withinMs: 25 });

  test('passes with how long it took', () => {
    expect(check.check(historyAt(...twoDown))).toEqual({
      verdict: 'pass',
      measured: [{ harmed: 1, servedAfterMs: 20, withinMs: 25 }],
    });
  });

  test('fails when nothing is served in time', () => {
    const history = historyAt(...twoDown.slice(0, 2), [20, invoke(1)], [50, end(1, 'ok')]);

    expect(check.check(history)).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('for 25 ms') });
  });

  test('one time that is too short to serve leaves the verdict to the others', () => {
    const soonHealed: readonly At[] = [
      [50, faultEvent('crash', 'healed', { nodes: ['n1', 'n2'] })],
      [60, faultEvent('crash', 'proved', { nodes: ['n1'] })],
      [65, faultEvent('crash', 'healed', { nodes: ['n1'] })],
      [70, invoke(1)],
      [80, end(1, 'ok')],
    ];

    expect(check.check(historyAt(...twoDown, ...soonHealed))).toEqual({
      verdict: 'pass',
      measured: [{ harmed: 1, servedAfterMs: 20, withinMs: 25 }],
    });
  });

  test('is inconclusive when the next harm comes before the bound is over, or none came', () => {
    const tooShort = historyAt(
      ...twoDown.slice(0, 2),
      [20, faultEvent('crash', 'proved', { nodes: ['n2'] })],
      [30, invoke(1)],
    );

    expect(check.check(tooShort).verdict).toBe('inconclusive');
    expect(check.check(historyAt([0, phase('harm')])).verdict).toBe('inconclusive');
  });
});
