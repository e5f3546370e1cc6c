import { type CaseResult, type EndpointResult, KnownTraffic } from '@qflow/core';
import { expect, test } from 'vitest';
import { Coverage } from './coverage.ts';

function planned() {
  const shown: Record<string, EndpointResult> = {};
  const record = (_: string, value: object) => void Object.assign(shown, { [(value as EndpointResult).name]: value });
  const coverage = new Coverage({ record }, new KnownTraffic({ tested: [], untested: [], isUpdated: true }, [], false));
  for (const name of ['a', 'b']) coverage.plan(name, { endpoint: { name, requests: 1 } }, 'cut-short');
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
