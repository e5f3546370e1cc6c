import { type Checker, fail, pass } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { judge } from './judge.ts';

const judgedWith = (check: () => unknown) =>
  judge({
    experiment: { checks: [{ name: 'mine', spare: true, check } as Checker] },
    history: { events: [] },
    isControlRun: true,
    faults: [],
    recovery: null,
    liveness: null,
    residue: [],
    starvation: null,
    cut: undefined,
  });

test.each([
  ['a promise', async () => fail('wrong', [])],
  ['a promise', () => Promise.reject(new Error('late'))],
  ['undefined', () => undefined],
  ['false', () => false],
  ['"fail"', () => 'fail'],
  ['function', () => pass],
  ['{"verdict":"failed"}', () => ({ verdict: 'failed' })],
])('a check that returns %s makes the run inconclusive, and is named', (shown, check) => {
  const { verdict, reason } = judgedWith(check);

  expect(verdict).toBe('inconclusive');
  expect(reason).toMatch(/^mine: /);
  expect(reason).toContain(`it returned ${shown}`);
});

test('a verdict counts, even without reason or well-formed evidence', () => {
  expect(judgedWith(() => pass()).verdict).toBe('pass');
  expect(judgedWith(() => ({ verdict: 'fail' })).verdict).toBe('fail');
  expect(judgedWith(() => ({ verdict: 'fail', reason: 'lost', evidence: 'k1' })).checks).toMatchObject([
    { verdict: 'fail', reason: 'lost', evidence: [{ value: 'k1' }] },
  ]);
});
