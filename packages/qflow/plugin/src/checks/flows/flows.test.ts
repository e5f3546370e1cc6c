import { type At, end, historyAt, invoke, phase, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { effectsOnce } from './effects-once.ts';
import { flowsComplete } from './flows-complete.ts';
import { flowsEnd } from './flows-end.ts';
import { reassigned } from './reassigned.ts';

const begun = (execution: string, atMs: number): At => [atMs, said('n1', 'execution-started', { execution })];
const ended = (execution: string, atMs: number, status = 'completed', node = 'n1'): At => [
  atMs,
  said(node, 'execution-ended', { execution, status, height: 7 }),
];

describe('flows-complete', () => {
  const check = flowsComplete({ withinMs: 100 });

  test('passes with the longest, and leaves out what began too late', () => {
    const history = historyAt(
      begun('x', 0),
      ended('x', 40),
      ended('x', 41, 'completed', 'n2'),
      begun('y', 50),
      begun('z', 60),
    );

    expect(check.check(history)).toEqual({
      verdict: 'pass',
      measured: [{ executions: 1, longestMs: 40, withinMs: 100 }],
    });
  });

  test('an execution of the warm-up has to complete, but may take longer', () => {
    const after = (...warmUp: At[]) =>
      check.check(historyAt(begun('x', 0), [10, phase('baseline')], begun('y', 20), ended('y', 60), ...warmUp));

    expect(after(ended('x', 300))).toMatchObject({ verdict: 'pass', measured: [{ executions: 1, longestMs: 40 }] });
    expect(after(ended('x', 300, 'failed')).verdict).toBe('fail');
    expect(after([300, phase('recovery')]).verdict).toBe('fail');
  });

  test.each([
    ['one does not end', [begun('x', 0), begun('y', 1), ended('y', 150)], 'x has not ended within 100 ms'],
    ['one ends otherwise', [begun('x', 0), ended('x', 9, 'failed')], 'x ended as failed'],
    ['one takes too long', [begun('x', 0), ended('x', 101)], 'one took 101 ms'],
    [
      'two nodes contradict each other',
      [begun('x', 0), ended('x', 9), ended('x', 9, 'aborted', 'n2')],
      'n1 and n2 say otherwise',
    ],
  ])('fails when %s', (_, events, reason) => {
    expect(check.check(historyAt(...events))).toMatchObject({
      verdict: 'fail',
      reason: expect.stringContaining(reason),
    });
  });

  test('is inconclusive in silence', () => {
    expect(check.check(historyAt(begun('x', 0))).verdict).toBe('inconclusive');
  });
});

describe('effects-once', () => {
  const start: readonly At[] = [
    [0, invoke(1, { f: 'start', key: 'marks', value: { mark: 'm1', log: 'log-1' } })],
    [1, end(1, 'ok', { f: 'start', key: 'marks', value: 'x' })],
  ];
  const read = (text: string): readonly At[] => [
    [50, phase('final-reads')],
    [51, invoke(2, { key: 'log-1' })],
    [52, end(2, 'ok', { key: 'log-1', value: text })],
  ];
  const verdictOf = (...events: readonly At[]) => effectsOnce().check(historyAt(...events));
  const heard = (...events: readonly string[]) => events.map((event) => `m1<${event} `).join('');

  test('passes when a flow has received the first three events in their order', () => {
    const log = `m1.a m1.b m1.c ${heard('m2/heard-1', 'm2/heard-2', 'm2/heard-3')}`;
    expect(verdictOf(...start, ended('x', 9), ...read(log)).verdict).toBe('pass');
  });

  test.each([
    ['is missing', heard('m1/heard-1', 'm2/heard-1', 'm2/heard-2')],
    ['comes too soon', heard('m1/heard-2', 'm1/heard-1', 'm1/heard-3')],
  ])('fails when an event %s', (_, log) => {
    expect(verdictOf(...start, ...read(log))).toMatchObject({
      verdict: 'fail',
      reason: expect.stringContaining('"m1" has received m1/heard-'),
    });
  });

  test('passes when every mark of a completed execution stands there once', () => {
    expect(verdictOf(...start, ended('x', 9), ...read('m0.a m1.a m1.b m1.c '))).toEqual({
      verdict: 'pass',
      measured: [{ judged: 1 }],
    });
  });

  test('fails on a mark that stands twice, whoever began it', () => {
    expect(verdictOf(...read('m5.a m5.a '))).toMatchObject({
      verdict: 'fail',
      reason: expect.stringContaining('m5.a'),
    });
  });

  test('fails on a mark that is missing', () => {
    expect(verdictOf(...start, ended('x', 9), ...read('m1.a m1.c '))).toMatchObject({
      verdict: 'fail',
      reason: 'x has completed, and the effect "m1.b" is not in "log-1"',
    });
  });

  test('is inconclusive about an execution that had not ended when the log was read', () => {
    expect(verdictOf(...start, ...read('m1.a ')).verdict).toBe('inconclusive');
  });
});

describe('flows-end', () => {
  const check = flowsEnd({ share: 0.5, overtakenBy: 2 });
  const recovery: At = [100, phase('recovery')];

  test('passes when most have ended, however late, and asks nothing of those that began in the recovery', () => {
    const history = historyAt(
      begun('x', 0),
      begun('y', 1),
      recovery,
      begun('z', 101),
      begun('v', 102),
      ended('x', 9_000),
    );

    expect(check.check(history)).toEqual({ verdict: 'pass', measured: [{ started: 2, ended: 1 }] });
  });

  test('fails when most have not', () => {
    const history = historyAt(begun('x', 0), begun('y', 1), begun('z', 2), recovery, ended('x', 101));

    expect(check.check(history)).toMatchObject({
      verdict: 'fail',
      reason: expect.stringContaining('2 of 3 executions'),
    });
  });

  test('fails when one was left behind by those that began after it, though most have ended', () => {
    const history = historyAt(begun('x', 0), begun('y', 1), begun('z', 2), recovery, ended('y', 101), ended('z', 102));

    expect(check.check(history)).toMatchObject({
      verdict: 'fail',
      reason: 'x had not ended when the run did, and 2 that began after it had',
    });
  });

  test('leaves it time that fewer have overtaken', () => {
    const history = historyAt(begun('x', 0), begun('y', 1), begun('z', 2), recovery, ended('x', 101), ended('z', 102));

    expect(check.check(history).verdict).toBe('pass');
  });

  test('is inconclusive without executions, or without a recovery', () => {
    expect(check.check(historyAt(recovery)).verdict).toBe('inconclusive');
    expect(check.check(historyAt(begun('x', 0))).verdict).toBe('inconclusive');
  });
});

describe('reassigned', () => {
  const check = reassigned({ withinMs: 100 });
  const stopped: readonly At[] = [
    [0, said('n1', 'step-started', { execution: 'x', step: 'a' })],
    [1, said('n1', 'armed-stop', { event: 'step-started' })],
  ];

  test.each(['step-reassigned', 'execution-ended'])('passes when another node says %s', (event) => {
    expect(check.check(historyAt(...stopped, [30, said('n2', event, { execution: 'x' })]))).toMatchObject({
      verdict: 'pass',
      measured: [{ executor: 'n1', by: 'n2', afterMs: 29 }],
    });
  });

  test.each([
    ['nobody does', []],
    ['it is too late', [[200, said('n2', 'step-reassigned', { execution: 'x' })]]],
    ['it is another execution', [[30, said('n2', 'step-reassigned', { execution: 'y' })]]],
  ] as const)('fails when %s', (_, events) => {
    expect(check.check(historyAt(...stopped, ...(events as unknown as readonly At[]))).verdict).toBe('fail');
  });

  test('is inconclusive when nobody was stopped at a step', () => {
    expect(check.check(historyAt(...stopped.slice(0, 1))).verdict).toBe('inconclusive');
  });
});
