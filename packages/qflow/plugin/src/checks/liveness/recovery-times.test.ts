import { type At, end, faultEvent, historyAt, invoke, phase, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { recoveryTimes } from './recovery-times.ts';

const before: readonly At[] = [
  [0, phase('baseline')],
  [0, invoke(1)],
  [10, end(1, 'ok')],
  [100, phase('harm')],
];

/** A leader that stopped itself and was killed; noticed and survived after so many milliseconds. */
const failure = (atMs: number, process: number, noticedMs: number, servedMs: number): readonly At[] => [
  [atMs, said('n1', 'armed-stop', { event: 'proposed' })],
  [atMs + 1, faultEvent('processes.kill', 'invoked', { node: 'n1' })],
  [atMs + 2, faultEvent('crash', 'proved', { nodes: ['n1'] })],
  [atMs + 3, invoke(process)],
  [atMs + noticedMs, said('n2', 'peer-disconnected', { peer: 0 })],
  [atMs + servedMs, end(process, 'ok')],
];
const check = recoveryTimes({
  samplesAtLeast: 3,
  budgets: { 'crash leader': { detectMs: 20, recoverMs: 50 } },
});
const verdictOf = (...failures: readonly (readonly At[])[]) => check.check(historyAt(...before, ...failures.flat()));

test('passes with the distribution of each kind: number, mean with its interval, median, longest', () => {
  expect(verdictOf(failure(200, 2, 10, 40), failure(400, 3, 20, 50), failure(600, 4, 30, 60))).toMatchObject({
    verdict: 'pass',
    measured: [
      {
        kind: 'crash leader',
        failures: 3,
        usualLatencyMs: 10,
        detect: { n: 3, meanMs: 20, medianMs: 20, longestMs: 30, interval95: [0, expect.closeTo(44.84, 1)] },
        recover: { n: 3, meanMs: 50, medianMs: 50, longestMs: 60 },
      },
    ],
  });
});

test('fails when the median is beyond the budget and what two operations usually take', () => {
  expect(verdictOf(failure(200, 2, 10, 71), failure(400, 3, 20, 72), failure(600, 4, 30, 40))).toMatchObject({
    verdict: 'fail',
    reason: 'to recover "crash leader" it took 71 ms in the median of 3, allowed are 70 ms',
  });
});

test('is inconclusive with fewer failures than needed, and without a baseline', () => {
  expect(verdictOf(failure(200, 2, 10, 40)).verdict).toBe('inconclusive');
  expect(check.check(historyAt(...failure(200, 2, 10, 40))).verdict).toBe('inconclusive');
});

describe('of executors', () => {
  const ofExecutors = recoveryTimes({
    samplesAtLeast: 9,
    budgets: { 'crash executor': { detectMs: 20, recoverMs: 50, samplesAtLeast: 1 } },
  });
  const execution = 'e1';
  /** A node that stopped itself at a step, and was killed; `after`: what others said then. */
  const verdictAfter = (...after: readonly At[]) =>
    ofExecutors.check(
      historyAt(
        ...before,
        [190, said('n2', 'leg-committed', { execution, leg: 1 })],
        [200, said('n1', 'step-started', { execution, step: 'b' })],
        [200, said('n1', 'armed-stop', { event: 'step-started' })],
        [201, faultEvent('processes.kill', 'invoked', { node: 'n1' })],
        [202, faultEvent('crash', 'proved', { nodes: ['n1'] })],
        ...after,
      ),
    );
  const noticed: At = [215, said('n2', 'step-reassigned', { execution, step: 'b' })];

  test('passes once the execution goes on at another node, or has ended', () => {
    for (const wentOn of [
      said('n2', 'leg-committed', { execution, leg: 2 }),
      said('n3', 'execution-ended', { execution }),
    ]) {
      expect(verdictAfter(noticed, [240, wentOn])).toMatchObject({
        verdict: 'pass',
        measured: [{ kind: 'crash executor', failures: 1, detect: { medianMs: 15 }, recover: { medianMs: 40 } }],
      });
    }
  });

  test('fails when it goes on too late', () => {
    expect(verdictAfter(noticed, [271, said('n2', 'leg-committed', { execution, leg: 2 })])).toMatchObject({
      verdict: 'fail',
      reason: 'to recover "crash executor" it took 71 ms in the median of 1, allowed are 70 ms',
    });
  });

  test('fails when nobody notices in time', () => {
    expect(verdictAfter([240, said('n2', 'leg-committed', { execution, leg: 2 })])).toMatchObject({
      verdict: 'fail',
      reason: 'to detect "crash executor" nobody ever did in half of them of 1, allowed are 30 ms',
    });
  });

  test('fails when only others go on, the victim itself does, or a node repeats what was known before', () => {
    const others: readonly At[] = [
      [220, said('n2', 'execution-ended', { execution: 'e2' })],
      [221, said('n3', 'leg-committed', { execution, leg: 1 })],
      [222, said('n1', 'leg-committed', { execution, leg: 2 })],
    ];

    expect(verdictAfter(noticed, ...others)).toMatchObject({
      verdict: 'fail',
      reason: expect.stringContaining('recover'),
    });
  });

  test('counts no victim whose execution was over before', () => {
    const late = historyAt(
      ...before,
      [190, said('n2', 'execution-ended', { execution })],
      [200, said('n1', 'step-started', { execution, step: 'b' })],
      [200, said('n1', 'armed-stop', { event: 'step-started' })],
      [202, faultEvent('crash', 'proved', { nodes: ['n1'] })],
      noticed,
    );

    expect(ofExecutors.check(late)).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('needed are 1'),
    });
  });
});
