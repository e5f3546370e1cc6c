import { readFileSync } from 'node:fs';
import { type ExperimentResult, resultSchema } from '@qflow/core';
import { expect, test } from 'vitest';
import { detailsOf } from './details.ts';
import { distributionsOf } from './distributions.ts';

const fixture = new URL('../fixtures/result.json', import.meta.url);
const detail = detailsOf(resultSchema.parse(JSON.parse(readFileSync(fixture, 'utf8'))))[0]!;
const withEvidence = (...evidence: ExperimentResult['checks'][number]['evidence']): ExperimentResult => ({
  ...detail,
  checks: [{ name: 'recovery-times', verdict: 'pass', evidence }],
});

test('says of each kind how many samples there were, their mean with its interval, and the median', () => {
  const detect = { n: 5, meanMs: 12.4, interval95: [9.1, 15.7], medianMs: 12 };
  const recover = { n: 4, meanMs: 1_200, interval95: [800, 1_600], medianMs: 1_150 };

  expect(distributionsOf(withEvidence({ kind: 'crash', failures: 5, detect, recover }))).toEqual([
    {
      kind: 'crash',
      text: 'detect n 5, mean 12.4 ms (95 %: 9.1 ms … 15.7 ms), median 12 ms; recover n 4, mean 1.2 s (95 %: 800 ms … 1.6 s), median 1.15 s',
    },
  ]);
});

test('leaves out an interval that there is none of, and has a dash for what nobody measured', () => {
  const detect = { n: 0, meanMs: null, interval95: null, medianMs: null };

  expect(distributionsOf(withEvidence({ kind: 'pause', detect }))).toEqual([
    { kind: 'pause', text: 'detect n 0, mean –, median –' },
  ]);
});

test('other evidence is no distribution', () => {
  expect(
    distributionsOf(withEvidence('text', null, [1], { kind: 'crash' }, { detect: { n: 1, medianMs: 1 } })),
  ).toEqual([]);
});
