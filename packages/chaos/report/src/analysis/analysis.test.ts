import { readFileSync } from 'node:fs';
import { type ChaosTestResults, categoryNames, type ExperimentResult, resultSchema, verdictSchema } from '@qflow/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { recommendationsOf } from './recommendations.ts';
import { resilienceScore } from './score.ts';

const fixture = (name: string): ChaosTestResults =>
  resultSchema.parse(JSON.parse(readFileSync(new URL(`../../fixtures/${name}.json`, import.meta.url), 'utf8')));
const result = fixture('result');
const [passed] = result.nodeFailure.details;

const withDetails = (details: ExperimentResult[]): ChaosTestResults => ({
  ...result,
  ...Object.fromEntries(categoryNames.map((name) => [name, { ...result[name], details: [] }])),
  nodeFailure: { ...result.nodeFailure, details },
});
const served = (share: number, verdict: ExperimentResult['verdict'] = 'pass'): ExperimentResult => ({
  ...passed!,
  verdict,
  metrics: { availability: { ...passed!.metrics.availability!, value: share } },
});

test('the score is what its definition says', () => {
  expect(resilienceScore(withDetails([served(1), served(1)])).value).toBe(100);
  expect(resilienceScore(withDetails([served(1), served(0.5), served(1, 'fail')])).value).toBe(58);
  expect(resilienceScore(withDetails([served(0.9999)])).value).toBe(99);
  expect(resilienceScore(withDetails([{ ...served(1), faults: [] }]))).toMatchObject({
    value: null,
    reason: 'no fault was injected',
  });
});

test('it lies from 0 to 100, and no verdict that becomes inconclusive raises it', async () => {
  const anyDetail = fc.record({
    share: fc.double({ min: 0, max: 1, noNaN: true }),
    verdict: fc.constantFrom(...verdictSchema.options),
  });
  await fc.assert(
    fc.property(fc.array(anyDetail, { minLength: 1, maxLength: 8 }), fc.nat(), (all, at) => {
      const details = all.map(({ share, verdict }) => served(share, verdict));
      const lost = details.map((detail, place) =>
        place === at % details.length ? { ...detail, verdict: 'inconclusive' as const } : detail,
      );
      const score = resilienceScore(withDetails(details)).value;
      const later = resilienceScore(withDetails(lost)).value;

      if (score !== null) {
        expect(score).toBeGreaterThanOrEqual(0);
        expect(score).toBeLessThanOrEqual(100);
        expect(later).toBeLessThanOrEqual(score);
      } else expect(later).toBe(0);
    }),
  );
});

test('a recommendation names who, what to do, and the lines that it follows from', () => {
  const [detail] = fixture('stale-read').networkPartition.details;

  expect(recommendationsOf({ ...detail!, artefacts: { history: 'network/split-brain/history.jsonl' } })).toEqual([
    {
      experiment: 'network/split-brain',
      what: 'Have n6 confirm a read with a majority, or with a leader that surely still leads: it answered without what n7 had told a client before.',
      because:
        'linearizable: n6 answered "v194" for r1 23.4 ms after n7 had confirmed "v198" (network/split-brain/history.jsonl, events 4860 to 4895)',
    },
    expect.objectContaining({
      what: 'Have each node refuse, or wait, while it does not reach a majority.',
    }),
  ]);
});

test('nothing is recommended for a pass that served well, nor for a check without advice', () => {
  expect(recommendationsOf(passed!)).toEqual([]);
  const own = {
    ...passed!,
    verdict: 'fail' as const,
    checks: [{ name: 'my-own', verdict: 'fail' as const, reason: 'no', evidence: [] }],
  };
  expect(recommendationsOf(own)).toEqual([]);
});
