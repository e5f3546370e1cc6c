import { type At, faultEvent, historyAt, phase, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { endsAtLimits } from './ends-at-limits.ts';
import { flowsComplete } from './flows-complete.ts';
import { flowsEnd } from './flows-end.ts';
import { stepsBounded } from './steps-bounded.ts';

const limits = { fuel: 1_000, memoryBytes: 100 };
const handedIn = (ends: string): At => [
  0,
  faultEvent('steps.run-away', 'invoked', { owner: 'stranger-1', flows: [{ flow: 'bad', ends, limits }] }),
];
const begun = (execution: string, flow: string, atMs = 1): At => [
  atMs,
  said('n1', 'execution-started', { execution, flow }),
];
const finished = (outcome: string, more: object = {}): At => [
  2,
  said('n1', 'step-finished', { execution: 'x', step: 'step', outcome, ...more }),
];
const ended = (execution: string, status: string, atMs = 3): At => [
  atMs,
  said('n1', 'execution-ended', { execution, status, height: 7 }),
];

describe('ends-at-limits', () => {
  const atFuel = finished('limit', { which: 'fuel', used: { fuel: 1_000, memoryBytes: 90 } });
  const verdictOf = (ends: string, ...events: readonly At[]) =>
    endsAtLimits().check(historyAt(handedIn(ends), begun('x', 'bad'), ...events));

  test('passes when each step ends by its own limit, with the most that it used', () => {
    expect(verdictOf('fuel', atFuel, ended('x', 'failed'))).toEqual({
      verdict: 'pass',
      measured: [{ flow: 'bad', steps: 1, fuel: 1_000, memoryBytes: 90 }],
    });
  });

  test('passes when the clock was to end a step, and its fuel did', () => {
    expect(verdictOf('deadline', finished('deadline'), atFuel).verdict).toBe('pass');
  });

  test.each([
    ['ends by another limit', 'memory', atFuel, 'ended by fuel, and not by memory'],
    ['ends by the clock alone', 'fuel', finished('deadline'), 'ended by deadline, and not by fuel'],
    ['completes', 'fuel', finished('completed'), 'ended by completed, and not by fuel'],
    [
      'uses more fuel than it had',
      'fuel',
      finished('limit', { which: 'fuel', used: { fuel: 1_001, memoryBytes: 1 } }),
      'used 1001 units of fuel, and had 1000',
    ],
    [
      'takes more memory than it might',
      'memory',
      finished('limit', { which: 'memory', used: { fuel: 1, memoryBytes: 101 } }),
      'took 101 bytes of memory, and might take 100',
    ],
  ] as const)('fails when a step %s', (_, ends, event, reason) => {
    expect(verdictOf(ends, event)).toMatchObject({ verdict: 'fail', reason: `a step of "bad" ${reason}` });
  });

  test('fails when an execution completes', () => {
    expect(verdictOf('fuel', atFuel, ended('x', 'completed'))).toMatchObject({
      verdict: 'fail',
      reason: 'an execution of "bad" completed',
    });
  });

  test('is inconclusive when nothing ran away, or no step came to its end', () => {
    expect(endsAtLimits().check(historyAt(begun('x', 'marks'))).verdict).toBe('inconclusive');
    expect(verdictOf('fuel', finished('busy')).verdict).toBe('inconclusive');
  });
});

describe('steps-bounded', () => {
  const check = stepsBounded({ within: 40 });
  const waiting = (steps: number): At => [1, said('n2', 'steps-waiting', { steps })];
  const aborted = (refused: number): At => [2, faultEvent('steps.abort', 'invoked', { owner: 'stranger-1', refused })];

  test('passes when some were turned away, with the most that waited', () => {
    expect(check.check(historyAt(waiting(16), waiting(32), aborted(7)))).toEqual({
      verdict: 'pass',
      measured: [{ greatestSteps: 32, refused: 7 }],
    });
  });

  test('fails when more wait than may', () => {
    expect(check.check(historyAt(waiting(64), aborted(7)))).toMatchObject({
      verdict: 'fail',
      reason: 'n2 had 64 steps to run, and 40 may wait',
    });
  });

  test('is inconclusive when nobody was turned away', () => {
    expect(check.check(historyAt(waiting(16), aborted(0))).verdict).toBe('inconclusive');
  });
});

test('flows that run away are not asked to complete, and others are', () => {
  const history = (status: string) =>
    historyAt(
      handedIn('fuel'),
      begun('x', 'bad'),
      begun('y', 'marks', 2),
      ended('x', 'failed'),
      ended('y', status, 4),
      [5, phase('recovery')],
    );

  expect(flowsComplete({ withinMs: 100 }).check(history('completed'))).toMatchObject({
    verdict: 'pass',
    measured: [{ executions: 1 }],
  });
  expect(flowsComplete({ withinMs: 100 }).check(history('failed')).verdict).toBe('fail');
  expect(flowsEnd({ share: 1, overtakenBy: 1 }).check(history('completed'))).toEqual({
    verdict: 'pass',
    measured: [{ started: 1, ended: 1 }],
  });
});
