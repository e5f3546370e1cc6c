import type { Json } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { answersProved } from './answers-proved.ts';
import { approvalsCounted } from './approvals-counted.ts';
import { programsRunTrue } from './programs-run-true.ts';
import { takesNoForgery } from './takes-no-forgery.ts';
import { type At, end, historyAt, invoke, phase, said } from './testing/events.ts';

test.each<[string, Json, 'ok' | 'info', string]>([
  ['a b ', 'x1', 'ok', 'pass'],
  ['b c a ', 'x1', 'ok', 'pass'],
  ['a ', 'x1', 'ok', 'fail'],
  ['a b b ', 'x1', 'ok', 'fail'],
  ['a b d ', 'x1', 'ok', 'fail'],
  ['a b ', { refused: 'no' }, 'ok', 'fail'],
  ['a ', null, 'info', 'inconclusive'],
  ['d ', null, 'info', 'fail'],
])('marks "%s" of a flow that was answered %j, %s: %s', (marks, value, outcome, verdict) => {
  const history = historyAt(
    [0, invoke(1, { f: 'launch', key: 'p', value: { leaves: ['b', 'a'], mayLeave: ['c'] } })],
    [1, end(1, outcome, { f: 'launch', key: 'p', value })],
    [2, phase('final-reads')],
    [3, invoke(2, { f: 'read', key: 'log' })],
    [4, end(2, 'ok', { f: 'read', key: 'log', value: marks })],
  );

  expect(programsRunTrue().check(history).verdict).toBe(verdict);
});

test.each<[string, readonly (readonly [seat: number, epoch: number, approvals: number])[], string]>([
  [
    'once a seat',
    [
      [0, 0, 1],
      [1, 0, 2],
      [0, 0, 2],
      [1, 1, 1],
    ],
    'pass',
  ],
  [
    'a seat twice',
    [
      [0, 0, 1],
      [0, 0, 2],
    ],
    'fail',
  ],
  [
    'beyond their epoch',
    [
      [0, 0, 1],
      [1, 1, 2],
    ],
    'fail',
  ],
  [
    'without the first',
    [
      [0, 0, 1],
      [1, 0, 1],
    ],
    'fail',
  ],
])('approvals that are counted %s', (_, answers, verdict) => {
  const lines = answers.flatMap(([seat, epoch, approvals], place): At[] => [
    [10 * place, invoke(1, { f: 'approve', value: seat })],
    [10 * place + 5, end(1, 'ok', { f: 'approve', value: { epoch, approvals } })],
  ]);

  expect(approvalsCounted().check(historyAt(...lines)).verdict).toBe(verdict);
});

test.each([
  ['no answer within 40 ms', 'pass'],
  ['forged answer of n1: another result', 'fail'],
])('an operation that ends with "%s": %s', (error, verdict) => {
  const history = historyAt([0, invoke(1)], [1, end(1, 'ok')], [2, invoke(1)], [3, end(1, 'info', { error })]);

  expect(answersProved().check(history).verdict).toBe(verdict);
});

test.each([
  [7, 'pass'],
  [10_007, 'fail'],
])('a certificate of view %i, where a liar made one up for 10,007: %s', (view, verdict) => {
  const claims = { kind: 'finalize', view: 10_007, digest: 'ab' };
  const history = historyAt([0, said('n1', 'lied', { claims })], [1, said('n2', 'certificate', { ...claims, view })]);

  expect(takesNoForgery().check(history).verdict).toBe(verdict);
});
