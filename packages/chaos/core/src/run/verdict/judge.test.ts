import {
  type Checker,
  fail,
  type History,
  type HistoryEvent,
  historyFrom,
  inconclusive,
  isOperation,
  pass,
} from '@qflow/checkers';
import { describe, expect, test } from 'vitest';
import type { FaultRecord } from '../../result/result.ts';
import { StoppedForSafety } from '../../safety/monitor.ts';
import { Interrupted } from '../interrupted.ts';
import { NotSteady } from '../stage.ts';
import { acceptedIn } from './accepted.ts';
import type { Findings } from './findings.ts';
import { judge } from './judge.ts';

const holds: Checker = { name: 'holds', check: () => pass() };
const broken: Checker = { name: 'broken', check: () => fail('n1 and n2 disagree', [{ node: 'n1' }]) };
const silent: Checker = { name: 'silent', check: () => inconclusive('nothing to judge') };
const slow: Checker = { name: 'slow', timing: true, check: () => fail('it took 9 s', []) };
const crashing: Checker = {
  name: 'crashing',
  check() {
    throw new Error('out of memory');
  },
};

const fault: FaultRecord = {
  fault: 'crash',
  description: 'kill the leader with SIGKILL',
  nodes: ['n1'],
  asked: {},
  effective: {},
  injectedAtMs: 1,
  healedAtMs: 2,
  proof: { proved: true },
  healed: { proved: true },
};
const unproved: FaultRecord = { ...fault, proof: { proved: false, reason: 'n1 is running' } };
const unhealed: FaultRecord = { ...fault, healed: { proved: false, reason: 'n1 is gone' } };
const left = { kind: 'process', what: 'n1 is paused', remedy: 'resume it' };
const safety = new StoppedForSafety('the faults have lasted too long');

const final: Checker = { ...broken, isFinalOnceFailed: true };
const spare: Checker = { ...silent, name: 'spare', spare: true };

const verdictOf = (checks: readonly Checker[], more: Partial<Findings> = {}) =>
  judge({
    experiment: { checks },
    history: { events: [] },
    isControlRun: false,
    faults: [fault],
    recovery: { isRecovered: true, tookMs: 10, reachedAfterMs: {} },
    liveness: null,
    residue: [],
    starvation: null,
    cut: undefined,
    ...more,
  });

test('passes when every check holds and every fault is proved and healed', () => {
  expect(verdictOf([holds])).toMatchObject({
    verdict: 'pass',
    reason: 'holds, back-to-steady-state hold under 1 verified fault',
  });
});

test('a check that a run need not give anything to judge leaves it as it is, unless it breaks down', () => {
  expect(verdictOf([holds, spare]).verdict).toBe('pass');
  expect(verdictOf([holds, { ...crashing, spare: true }]).verdict).toBe('inconclusive');
});

test('a spare check that gave up makes the run inconclusive', () => {
  const gaveUp: Checker = { ...spare, check: () => inconclusive('too many steps', { events: 7 }) };
  expect(verdictOf([holds, gaveUp])).toMatchObject({ verdict: 'inconclusive', reason: 'spare: too many steps' });
});

test('in a swarm run it is enough that some of the harm was proved', () => {
  const swarm = { checks: [holds], isSwarm: true } as const;

  expect(verdictOf([], { experiment: swarm, faults: [fault, unproved] }).verdict).toBe('pass');
  expect(verdictOf([], { experiment: swarm, faults: [unproved] }).verdict).toBe('inconclusive');
});

test.each<[string, readonly Checker[], Partial<Findings>, string, string]>([
  ['a violation', [holds, broken], {}, 'fail', 'broken: n1 and n2 disagree'],
  ['a violation under unproved harm', [broken], { faults: [unproved] }, 'fail', 'broken'],
  ['a violation for good in a run that was aborted', [final], { cut: safety }, 'fail', 'broken'],
  ['what an aborted run might have put right', [broken], { cut: safety }, 'aborted', 'the faults have lasted too long'],
  ['a violation on a starved host', [broken], { starvation: '9000 ms without running' }, 'fail', 'broken'],
  ['residue', [holds], { residue: [left] }, 'fail', 'something was left behind: n1 is paused'],
  ['an abort', [holds, silent], { cut: safety }, 'aborted', 'stopped for safety: the faults have lasted too long'],
  ['Ctrl-C', [holds], { cut: new Interrupted('SIGINT') }, 'aborted', 'SIGINT'],
  ['no steady state', [silent], { cut: new NotSteady('n2 did not serve') }, 'inconclusive', 'no steady state: n2'],
  ['a framework that failed', [holds], { cut: new Error('oops') }, 'inconclusive', 'oops'],
  [
    'unproved harm',
    [holds],
    { faults: [fault, unproved] },
    'inconclusive',
    'a fault was not verified: kill the leader',
  ],
  ['unproved healing', [holds], { faults: [unhealed] }, 'inconclusive', 'the removal of a fault was not verified'],
  ['silence', [holds, silent], {}, 'inconclusive', 'silent: nothing to judge'],
  ['a checker that crashes', [holds, crashing], {}, 'inconclusive', 'the checker crashed: out of memory'],
  ['a missed bound', [slow], {}, 'fail', 'slow: it took 9 s'],
  [
    'a missed bound on a starved host',
    [slow],
    { starvation: '9000 ms without running' },
    'inconclusive',
    'the host was starved',
  ],
  ['a missed bound in a run that was cut short', [slow], { cut: new Error('x') }, 'inconclusive', 'cut short'],
])('%s', (_, checks, findings, verdict, reason) => {
  expect(verdictOf(checks, findings)).toMatchObject({ verdict, reason: expect.stringContaining(reason) });
});

test('a system that does not come back within the bound fails', () => {
  const recovery = { isRecovered: false, missing: 'n3 does not answer', withinMs: 500, reachedAfterMs: {} } as const;

  expect(verdictOf([holds], { recovery })).toMatchObject({
    verdict: 'fail',
    reason: 'back-to-steady-state: 500 ms after the healing n3 does not answer',
  });
  expect(verdictOf([holds], { recovery, starvation: '9000 ms without running' })).toMatchObject({
    verdict: 'inconclusive',
  });
});

test('whoever was not read any more when a run was cut short has lost nothing', () => {
  const read: Checker = {
    ...final,
    check: ({ events }) => (events.some(isOperation) ? final.check({ events }) : { verdict: 'pass' }),
  };
  const history = historyFrom([
    { index: 0, time: 0, type: 'phase', phase: 'final-reads' },
    { index: 1, time: 1, process: 1, f: 'read', value: null, type: 'invoke' },
  ]);

  expect(verdictOf([read], { history }).verdict).toBe('fail');
  expect(verdictOf([read], { history, cut: new Interrupted('SIGINT') }).verdict).toBe('aborted');
});

test('a control run passes on safety alone, and says that it was one', () => {
  const timed: Checker = { ...silent, timing: true };

  expect(verdictOf([holds, timed], { isControlRun: true, faults: [] })).toMatchObject({
    verdict: 'pass',
    reason: expect.stringContaining('control run'),
  });
});

describe('a system that serves nobody any more', () => {
  type Told = { readonly nodes: readonly string[]; readonly tolerated: number };
  const operation = { process: 1, f: 'read', value: null } as const;
  const faultEvent = (phase: 'proved' | 'healed', value: Told) =>
    ({ process: 'nemesis', type: 'info', f: 'crash', phase, value }) as const;
  const after = (harmed: readonly string[], healedAtMs: number, more: readonly object[] = []) =>
    historyFrom(
      [
        { time: 0, type: 'phase', phase: 'harm' },
        { time: 100, ...operation, type: 'invoke' },
        { time: 200, ...operation, type: 'ok' },
        { time: 300, ...faultEvent('proved', { nodes: harmed, tolerated: 1 }) },
        { time: 900, ...operation, type: 'invoke' },
        ...more,
        { time: healedAtMs, type: 'phase', phase: 'heal' },
      ].map((event, index) => ({ ...event, index, time: event.time * 1e6 }) as HistoryEvent),
    );
  const waiting: FaultRecord = { ...unproved, injectedAtMs: null };
  const judged = (history: History, more: Partial<Findings> = {}) =>
    verdictOf([holds], { history, faults: [fault, waiting], ...more });

  test('has failed, though further harm never found its moment', () => {
    expect(judged(after(['n1'], 12_000))).toMatchObject({
      verdict: 'fail',
      reason:
        'serves-under-harm: none of 1 operations was served in 11800 ms before the healing, and only n1 had got a fault',
    });
  });

  test.each<[string, History, Partial<Findings>]>([
    ['more was harmed than is tolerated', after(['n1', 'n2'], 12_000), {}],
    ['its links were harmed', after([], 12_000), {}],
    [
      'one of two faults of its links was healed',
      after([], 20_000, [
        { time: 1_000, ...faultEvent('proved', { nodes: [], tolerated: 1 }) },
        { time: 1_100, ...faultEvent('healed', { nodes: [], tolerated: 1 }) },
        { time: 1_200, ...operation, type: 'ok' },
        { time: 1_300, ...operation, type: 'invoke' },
      ]),
      {},
    ],
    ['it had little time', after(['n1'], 5_000), {}],
    ['something was served', after(['n1'], 12_000, [{ time: 9_000, ...operation, type: 'ok' }]), {}],
    ['nobody knows what harm was done', after(['n1'], 12_000), { faults: [fault, unproved] }],
    ['the host was starved', after(['n1'], 12_000), { starvation: '9000 ms without running' }],
  ])('has not where %s', (_, history, more) => {
    expect(judged(history, more)).toMatchObject({ verdict: 'inconclusive', reason: expect.stringContaining('fault') });
  });
});

describe('in a drawn world', () => {
  const late: Checker = {
    name: 'late',
    timing: true,
    check: () => ({ verdict: 'fail', reason: 'too slow', evidence: [] }),
  };
  const configuration = {
    nodes: 4,
    clients: 4,
    conditions: null,
    workload: null,
    baselineMs: 1_000,
    harmMs: 1_000,
    timeline: [],
    isTimed: false,
  };
  const missed = { isRecovered: false, missing: 'nothing is served', withinMs: 1_000, reachedAfterMs: {} } as const;
  const liveness = {
    withinMs: 1_000,
    firstServedAfterMs: null,
    madeProgress: false,
    needed: 3,
    alive: [],
    able: [],
    connected: [],
    could: true,
    summary: 'made no progress, although it could have',
  };

  test('a missed bound of time decides nothing, and a violation decides all the same', () => {
    const experiment = { checks: [late], configuration };

    expect(verdictOf([], { experiment })).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining("the experiment's own scenario"),
    });
    expect(verdictOf([], { experiment: { checks: [late, broken], configuration } }).verdict).toBe('fail');
    expect(
      verdictOf([], { experiment: { checks: [late], configuration: { ...configuration, isTimed: true } } }),
    ).toMatchObject({ verdict: 'fail' });
  });

  test('a moment that no node came to leaves the run as it is, and so does harm that showed nowhere', () => {
    const waiting: Checker = { ...silent, reads: ['elected'] };
    const drawn = { experiment: { checks: [holds, waiting], configuration } };

    expect(verdictOf([], drawn).verdict).toBe('pass');
    expect(verdictOf([], { ...drawn, faults: [fault, unproved] }).verdict).toBe('pass');
    expect(verdictOf([], { ...drawn, faults: [unproved] }).verdict).toBe('inconclusive');
    expect(verdictOf([], { experiment: { checks: [holds, silent], configuration } }).verdict).toBe('inconclusive');
    expect(verdictOf([holds, waiting]).verdict).toBe('inconclusive');
  });

  test('a size beyond a bound that fits the own load decides nothing in a drawn world', () => {
    const { timing: _, ...checker } = late;
    const large = { ...checker, sizing: true } as const;

    expect(verdictOf([], { experiment: { checks: [large], configuration } }).verdict).toBe('inconclusive');
    expect(verdictOf([], { experiment: { checks: [large] } }).verdict).toBe('fail');
  });

  test('a system that never comes to rest fails, wherever it runs', () => {
    const recovery = { ...missed, forGood: 'n2 is at height 3, n1 at height 9' };

    expect(verdictOf([], { experiment: { checks: [holds], configuration }, recovery })).toMatchObject({
      verdict: 'fail',
      reason: 'back-to-steady-state: it never came to rest after the healing: n2 is at height 3, n1 at height 9',
    });
  });

  test('a system that stands still for good fails', () => {
    const experiment = { checks: [holds], configuration };

    expect(verdictOf([], { experiment, recovery: missed, liveness })).toMatchObject({
      verdict: 'fail',
      reason: expect.stringContaining('although it could have'),
    });
    expect(verdictOf([], { experiment, recovery: missed, liveness: { ...liveness, madeProgress: true } }).verdict).toBe(
      'inconclusive',
    );
  });
});

describe('a failure that decides nothing', () => {
  const accept = [
    { check: 'broken', why: 'it is known' },
    { check: 'silent', why: 'it is flaky' },
  ];
  const accepted = acceptedIn({ experiment: { name: 'own/one' }, rules: { accept } });

  test('is a warning, and its check stands nowhere while it holds', () => {
    const judgement = verdictOf([holds, { ...broken, onlyWarns: true }, { ...holds, name: 'quiet', onlyWarns: true }]);

    expect(judgement).toMatchObject({ verdict: 'pass', warnings: [{ name: 'broken', reason: 'n1 and n2 disagree' }] });
    expect(judgement.checks.map(({ name }) => name)).toEqual(verdictOf([holds]).checks.map(({ name }) => name));
  });

  const file = { tested: [], untested: [], isUpdated: false };
  test.each([
    ['no file', {}, 'inconclusive'],
    ['an entry of accept', { accept: [{ check: 'whole-traffic', why: 'one test is broken' }] }, 'pass'],
    ['a baseline file', { baseline: file }, 'inconclusive'],
    ['an update of that file', { baseline: { ...file, isUpdated: true } }, 'inconclusive'],
  ])('of the recording, with %s', (_, rules, verdict) => {
    const recording = { ...broken, name: 'whole-traffic', onlyWarns: true };
    const given = { accepted: acceptedIn({ experiment: { name: 'races/traffic' }, rules }) };

    expect(verdictOf([holds, recording], given).verdict).toBe(verdict);
  });

  test('is accepted with its reason, and every other check decides', () => {
    expect(verdictOf([holds, broken, silent], { accepted })).toMatchObject({
      verdict: 'pass',
      reason: expect.not.stringContaining('broken'),
      accepted: [{ name: 'broken', verdict: 'fail', why: 'it is known' }],
    });
    expect(verdictOf([broken, slow], { accepted })).toMatchObject({ verdict: 'fail', reason: 'slow: it took 9 s' });
    expect(verdictOf([broken], { accepted, residue: [left] })).toMatchObject({ verdict: 'fail' });
  });
});

test('a fault that only widens a window decides nothing, and is not counted', () => {
  const faults = [fault, ...[fault, unproved, unhealed].map((one) => ({ ...one, isAuxiliary: true as const }))];

  expect(verdictOf([holds], { faults })).toMatchObject({
    verdict: 'pass',
    reason: expect.stringMatching(/1 verified fault$/),
  });
});

test('of the stops for safety, only those of a slow tool on a starved host ask for a repeat', () => {
  const starvation = '9000 ms without running';
  const stopped = (stop: StoppedForSafety['stop'], host: string | null) =>
    verdictOf([holds], { cut: new StoppedForSafety('stopped', stop), starvation: host });

  for (const stop of ['deadline', 'host-starved', 'uncared'] as const) {
    expect(stopped(stop, starvation)).toMatchObject({ verdict: 'aborted', isHostStarved: true });
    expect(stopped(stop, null).isHostStarved).toBeUndefined();
  }
  expect(stopped('quorum-lost', starvation).isHostStarved).toBeUndefined();
  expect(stopped('host-reserve', starvation).isHostStarved).toBeUndefined();
});
