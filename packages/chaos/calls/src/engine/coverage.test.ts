import { type CaseResult, type EndpointResult, KnownTraffic, whyUntested } from '@qflow/core';
import { expect, test } from 'vitest';
import { Coverage } from './coverage.ts';

function planned(isBounded = false, isGuessed = false) {
  const shown: Record<string, EndpointResult> = {};
  const record = (_: string, value: object) => void Object.assign(shown, { [(value as EndpointResult).name]: value });
  const known = new KnownTraffic({ tested: [], untested: [], isUpdated: true }, [], false);
  const coverage = new Coverage({ record }, { known, isBounded });
  for (const name of ['a', 'b']) coverage.plan(name, { endpoint: { name, requests: 1 }, isGuessed }, 'cut-short');
  return { coverage, shown };
}

test.each([
  ['held', 'passed'],
  ['failed', 'failed'],
  ['skipped', 'skipped'],
])('an endpoint without a case does not pass; after a %s case of its partner it is %s', (outcome, expected) => {
  const { coverage, shown } = planned();
  coverage.end('a', 'passed');
  expect(shown.a).toMatchObject({ outcome: 'skipped', cause: 'no-case' });

  coverage.count('b', { outcome } as CaseResult, ['a', 'b']);
  coverage.end('b', 'passed');
  expect(shown).toMatchObject({ a: { outcome: expected }, b: { outcome: expected } });
});

test('a case that was skipped is not counted', () => {
  const { coverage, shown } = planned();
  for (const outcome of ['held', 'skipped']) coverage.count('a', { outcome } as CaseResult, ['a']);
  coverage.end('a', 'passed');

  expect(shown.a).toMatchObject({ outcome: 'passed', cases: 1 });
});

test.each([
  [false, 'untested'],
  [true, 'skipped'],
])('no other case passes an endpoint without a race of its own (bounded: %s)', (isBounded, outcome) => {
  const { coverage, shown } = planned(isBounded);
  coverage.markUnraced('a');
  coverage.end('a', 'passed');
  coverage.count('b', { outcome: 'held' } as CaseResult, ['a', 'b']);
  expect(shown.a).toMatchObject({ outcome, cause: 'no-race' });

  coverage.count('a', { outcome: 'failed' } as CaseResult, ['a']);
  expect(shown.a).toMatchObject({ outcome: 'failed' });
});

test('a reason leaves a guessed function without a race, and an internal error stays one', () => {
  const { coverage, shown } = planned(true, true);
  coverage.end('a', { cause: 'refused', why: '', fix: '' });
  coverage.end('b', { cause: 'internal-error', message: '' });

  expect(shown).toMatchObject({
    a: { outcome: 'skipped', cause: 'no-race' },
    b: { outcome: 'untested', cause: 'internal-error' },
  });
});

test('a path lists the tests of its cases, also of those in which it is the partner', () => {
  const { coverage, shown } = planned();
  const path = { id: 'p', effect: '', request: '', requests: 1 };
  coverage.plan('a', { endpoint: { name: 'a', requests: 1 }, path }, 'not-selected');
  coverage.count('b', { outcome: 'held' } as CaseResult, ['a', 'b'], { tests: ['test_b', 'test_a'] });

  expect(shown.a!.paths).toMatchObject([{ tests: ['test_a', 'test_b'] }]);
  expect(shown.a).not.toHaveProperty('tests');
});

test('no baseline file excuses an internal error, and no error advises "skip"', () => {
  const { coverage, shown } = planned();
  coverage.end('a', { cause: 'internal-error', message: '' });
  coverage.end('b', { cause: 'error', message: '' });

  expect([shown.a!.isKnown, shown.b!.isKnown]).toEqual([undefined, true]);
  expect(JSON.stringify(shown)).not.toContain('skip');
});

test('a partner that is not selected gets no verdict from its pairs, but is untested where one misses its call', () => {
  const { coverage, shown } = planned();
  coverage.plan('b', { endpoint: { name: 'b', requests: 1 } }, 'not-selected');
  const causes = ['failed', 'not-reached', 'failed'].map((outcome) => {
    coverage.count('b', { outcome } as CaseResult, ['a', 'b']);
    coverage.end('b', 'passed');
    return `${shown.b!.outcome}: ${shown.b!.cause}`;
  });

  expect(causes).toEqual(['skipped: not-selected', 'untested: not-reached', 'untested: not-reached']);
});

test('a path that lacks a case is partial, and so is its endpoint beside a path that has passed', () => {
  const { coverage, shown } = planned();
  for (const id of ['whole', 'short']) {
    const path = { id, effect: '', request: '', requests: 1 };
    coverage.plan(id, { endpoint: { name: 'c', requests: 2 }, path }, 'cut-short');
    coverage.count(id, { outcome: 'held' } as CaseResult, [id]);
    coverage.end(id, 'passed');
  }
  expect(shown.c!.outcome).toBe('passed');

  coverage.limit('short', 'best');
  expect(shown.c).toMatchObject({ outcome: 'partial', paths: [{ outcome: 'passed' }, { outcome: 'partial' }] });

  coverage.limit('short', undefined);
  coverage.markMissing('short', 'its deadlocks');
  expect(shown.c).toMatchObject({ outcome: 'partial', missing: ['its deadlocks'] });
});

test.each([
  ['a failure', 'failed', (coverage: Coverage) => coverage.count('a', { outcome: 'failed' } as CaseResult, ['a'])],
  ['another obstacle', 'untested', (coverage: Coverage) => coverage.end('a', { cause: 'no-call' })],
  ['a new try', 'untested', (one: Coverage) => one.plan('a', { endpoint: { name: 'a', requests: 1 } }, 'cut-short')],
])('an internal error outlasts %s, before and after it', (_, outcome, happen) => {
  const { coverage, shown } = planned();
  happen(coverage);
  coverage.end('a', { cause: 'internal-error', message: 'internal error' });
  happen(coverage);

  expect(shown.a).toMatchObject({ outcome, cause: 'internal-error' });
  expect(whyUntested([shown.a!])).toBe('a is untested after an internal error');
});
