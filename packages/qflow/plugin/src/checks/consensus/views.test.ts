import { type At, faultEvent, historyAt, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { givesUpSilentLeaders } from './gives-up-silent-leaders.ts';
import { suspectsLostLeaders } from './suspects-lost-leaders.ts';
import { timeoutGrows } from './timeout-grows.ts';
import { staysOf } from './views.ts';

const entered = (atMs: number, node: string, view: number, why = 'notarized', leader = 1): At => [
  atMs,
  said(node, 'view-entered', { view, leader, why }),
];
const nullified = (atMs: number, node: string, view: number): At => [
  atMs,
  said(node, 'vote', { kind: 'nullify', view }),
];
const changed = (atMs: number, node: string, why: string): At => [atMs, said(node, 'view-change', { why })];
const lost = (atMs: number, node: string): At => [atMs, said(node, 'peer-disconnected', { peer: 1 })];
const found = (atMs: number, node: string): At => [atMs, said(node, 'peer-connected', { peer: 1 })];
/** In the order of time, as a history is. */
const history = (...events: readonly At[]) => historyAt(...[...events].sort(([one], [other]) => one - other));

test('a stay tells when a node came, lost the link to its leader, gave it up and why, and left', () => {
  const stays = staysOf(
    history(
      entered(10, 'n1', 7),
      lost(20, 'n1'),
      nullified(30, 'n1', 7),
      changed(40, 'n1', 'suspicion'),
      entered(40, 'n1', 8),
    ),
  );

  expect(stays).toMatchObject([
    { view: 7, leader: 'n2', linkLostNs: 20e6, gaveUp: { atNs: 30e6, why: 'suspicion' }, leftNs: 40e6 },
    { view: 8, linkLostNs: 40e6, gaveUp: null, leftNs: null },
  ]);
});

test('links are made anew in each life, and a link that is back is not lost', () => {
  expect(staysOf(history(entered(1, 'n1', 7), lost(2, 'n1'), entered(3, 'n1', 7, 'started')))[1]?.linkLostNs).toBe(
    null,
  );
  expect(staysOf(history(entered(1, 'n1', 7), lost(2, 'n1'), found(3, 'n1')))[0]?.linkLostNs).toBe(null);
});

describe('suspects-lost-leaders', () => {
  const check = suspectsLostLeaders();
  const unheard: readonly At[] = [
    [5, said('n2', 'proposed', { view: 7 })],
    [6, said('n2', 'armed-stop', { event: 'proposed' })],
    entered(4, 'n1', 7),
  ];
  const end = entered(400, 'n1', 8, 'nullified');

  test('passes when the lost link is the reason', () => {
    const events = [lost(20, 'n1'), nullified(20, 'n1', 7), changed(400, 'n1', 'suspicion'), end];

    expect(check.check(history(...unheard, ...events)).verdict).toBe('pass');
  });

  test('fails when a node waits for its time-out over a lost link', () => {
    const events = [lost(20, 'n1'), nullified(399, 'n1', 7), changed(400, 'n1', 'timeout'), end];

    expect(check.check(history(...unheard, ...events))).toMatchObject({
      verdict: 'fail',
      reason: 'n1 had lost its link to n2 in view 7, and waited for the time-out all the same',
    });
  });

  test.each([
    [
      'the time-out came before the link was lost',
      [nullified(390, 'n1', 7), lost(391, 'n1'), changed(400, 'n1', 'timeout'), end],
    ],
    [
      'the link was back',
      [lost(20, 'n1'), found(30, 'n1'), nullified(399, 'n1', 7), changed(400, 'n1', 'timeout'), end],
    ],
    ['the vote was for another view', [lost(20, 'n1'), nullified(30, 'n1', 6), end]],
  ] as const)('says nothing when %s', (_, events) => {
    expect(check.check(history(...unheard, ...events)).verdict).toBe('inconclusive');
  });

  test('says nothing of a leader whose proposal may have been heard', () => {
    const events = [lost(20, 'n1'), nullified(399, 'n1', 7), changed(400, 'n1', 'timeout'), end];

    expect(check.check(history(entered(4, 'n1', 7), ...events)).verdict).toBe('inconclusive');
    // Sent with the last strength of a node that was killed then.
    const voted: At = [15, said('n1', 'vote', { kind: 'notarize', view: 7 })];
    expect(check.check(history(...unheard, voted, ...events)).verdict).toBe('inconclusive');
  });
});

describe('patience-grows', () => {
  const check = timeoutGrows({ viewTimeoutMs: 400, tolerance: 1 });
  const gaveUp: readonly At[] = [entered(0, 'n1', 7), nullified(400, 'n1', 7), changed(450, 'n1', 'timeout')];

  test('passes when whoever gave up waits longer the next time', () => {
    expect(check.check(history(...gaveUp, entered(450, 'n1', 8, 'nullified'), entered(900, 'n1', 9))).verdict).toBe(
      'pass',
    );
  });

  test('fails when it gives up as soon as before', () => {
    const again = [entered(450, 'n1', 8, 'nullified'), nullified(851, 'n1', 8), changed(900, 'n1', 'timeout')];

    expect(check.check(history(...gaveUp, ...again, entered(900, 'n1', 9, 'nullified')))).toMatchObject({
      verdict: 'fail',
      reason: 'n1 gave view 8 up after 401 ms, when it had to wait for 800 ms at least',
    });
  });

  test.each([
    ['inconclusive', 'the leader that has just been silent', 1],
    ['fail', 'another leader', 2],
  ])('says %s where it gives up %s at once, and the others come to a block', (verdict, _, leader) => {
    const atOnce = [entered(450, 'n1', 8, 'nullified', leader), nullified(450, 'n1', 8), entered(500, 'n1', 9)];

    expect(check.check(history(...gaveUp, ...atOnce)).verdict).toBe(verdict);
  });

  test('leaves a node the few hundredths that its clock may be too fast by', () => {
    const early = [entered(450, 'n1', 8, 'nullified'), nullified(1_213, 'n1', 8), changed(1_250, 'n1', 'timeout')];

    expect(check.check(history(...gaveUp, ...early, entered(1_250, 'n1', 9, 'nullified'))).verdict).toBe('pass');
  });

  test('fails so too when the views came to their blocks all the same', () => {
    const views = [
      [entered(0, 'n1', 7), nullified(400, 'n1', 7)],
      [entered(450, 'n1', 8), nullified(850, 'n1', 8), entered(900, 'n1', 9)],
    ].flat();

    expect(check.check(history(...views)).verdict).toBe('fail');
  });

  test('says nothing of who gave up because others did, or over a lost link', () => {
    const others = [nullified(600, 'n2', 8), nullified(610, 'n3', 8)];
    const again = [entered(450, 'n1', 8, 'nullified'), nullified(620, 'n1', 8), entered(640, 'n1', 9)];
    expect(
      check.check(history(...gaveUp, entered(450, 'n2', 8), entered(450, 'n3', 8), ...others, ...again)).verdict,
    ).toBe('inconclusive');
    const alone = [entered(450, 'n1', 8, 'nullified'), lost(500, 'n1'), nullified(620, 'n1', 8), entered(640, 'n1', 9)];
    expect(check.check(history(...gaveUp, ...alone)).verdict).toBe('inconclusive');
  });

  test('takes the view that a node gives up as it starts for no leader who had his time', () => {
    const born = [entered(0, 'n1', 7, 'started'), nullified(0, 'n1', 7)];
    const then = [entered(260, 'n1', 8), nullified(660, 'n1', 8), changed(700, 'n1', 'timeout')];

    expect(check.check(history(...born, ...then, entered(700, 'n1', 9, 'nullified'))).verdict).toBe('inconclusive');
  });

  test.each([
    ['inconclusive', 'before it has found its leaders again', []],
    ['fail', 'although it has found its leaders again', [found(30, 'n1')]],
  ])('says %s where a node that was started again gives up views at once, %s', (verdict, _, links) => {
    const restart = [entered(0, 'n1', 6), entered(20, 'n1', 6, 'started')];
    const views = [entered(50, 'n1', 7), nullified(50, 'n1', 7), entered(60, 'n1', 8), nullified(60, 'n1', 8)];

    expect(check.check(history(...restart, ...links, ...views)).verdict).toBe(verdict);
  });

  test('shortens the timeout after a view that came to its block, and with a new life', () => {
    const quick = [
      entered(450, 'n1', 8, 'nullified'),
      entered(500, 'n1', 9),
      nullified(901, 'n1', 9),
      changed(950, 'n1', 'timeout'),
    ];
    expect(check.check(history(...gaveUp, ...quick)).verdict).toBe('inconclusive');
    const anew = [entered(450, 'n1', 8, 'started'), nullified(851, 'n1', 8), changed(900, 'n1', 'timeout')];
    expect(check.check(history(...gaveUp, ...anew)).verdict).toBe('inconclusive');
  });
});

describe('gives-up-silent-leaders', () => {
  const check = givesUpSilentLeaders({ fault: 'slow', viewTimeoutMs: 400 });
  const slowed: readonly At[] = [
    [100, faultEvent('processes.slow', 'invoked', { node: 'n2' })],
    [1_100, faultEvent('slow', 'proved', { nodes: ['n2'] })],
    [3_000, faultEvent('slow', 'healed', { nodes: ['n2'] })],
  ];

  test('passes when one is given up for its time being over, however late', () => {
    const events = [
      entered(50, 'n1', 7),
      nullified(1_000, 'n1', 7),
      changed(1_001, 'n1', 'timeout'),
      entered(1_001, 'n1', 8, 'nullified', 2),
    ];

    expect(check.check(history(...slowed, ...events))).toMatchObject({ verdict: 'pass', measured: [{ afterMs: 900 }] });
  });

  test('fails when it is waited for, and nobody ever gives it up', () => {
    expect(check.check(history(...slowed, entered(50, 'n1', 7), entered(900, 'n1', 8, 'notarized', 2)))).toMatchObject({
      verdict: 'fail',
      reason: 'nobody ever gave up a silent leader: n1 waited 800 ms for n2, and had to for 400 ms',
    });
  });

  test.each([
    [
      'a lost link was the reason',
      [lost(200, 'n1'), nullified(1_000, 'n1', 7), changed(1_001, 'n1', 'suspicion'), entered(1_001, 'n1', 8)],
    ],
    ['it was not silent for long', [entered(500, 'n1', 8, 'notarized', 2)]],
  ] as const)('says nothing when %s', (_, events) => {
    expect(
      check.check(history(...slowed, entered(50, 'n1', 7), ...events, entered(1_002, 'n1', 9, 'notarized', 2))).verdict,
    ).toBe('inconclusive');
  });

  test('asks for as long a timeout as a node may have after the time-outs that it had', () => {
    const before = [entered(1, 'n1', 5, 'notarized', 3), nullified(60, 'n1', 5), changed(61, 'n1', 'timeout')];
    const events = [entered(61, 'n1', 7, 'nullified'), entered(900, 'n1', 8, 'notarized', 2)];

    expect(check.check(history(...slowed, ...before, ...events)).verdict).toBe('inconclusive');
  });
});
