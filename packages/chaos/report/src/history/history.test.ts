import type { ChaosVerdict } from '@qflow/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compared } from './comparison.ts';
import { holm, rankSumTest, signedRankTest } from './rank-tests.ts';
import type { RunRecord } from './record.ts';
import { regressionsIn, regressionsOfTrial } from './regressions.ts';
import { trendOf } from './trend.ts';

describe('the tests', () => {
  test('the rank-sum test is what the tables say of it', () => {
    // Three against three, all greater: one split of 20.
    expect(rankSumTest([1, 2, 3], [4, 5, 6])).toBeCloseTo(1 / 20, 12);
    // Mann and Whitney, 1947, table of n = 4, m = 4: P(U ≤ 1) = 0.029.
    expect(rankSumTest([1, 2, 3, 5], [4, 6, 7, 8])).toBeCloseTo(2 / 70, 12);
    expect(rankSumTest([], [1])).toBe(1);
  });

  test("of zeros and ones it is Fisher's exact test", () => {
    // Fisher's lady tasting tea, 1935: three of four right, 17 of 70.
    expect(rankSumTest([0, 0, 0, 1], [1, 1, 1, 0])).toBeCloseTo(17 / 70, 12);
  });

  test('the signed-rank test is what the tables say of it, and the sign test for differences of one size', () => {
    // Wilcoxon, 1945: five pairs, all greater: 2 of 32.
    expect(signedRankTest([1, 2, 3, 4, 5])).toBeCloseTo(2 / 32, 12);
    // Rank sums of 8 pairs at most 3 on one side: 5 of 256, on both sides 10.
    expect(signedRankTest([-1, -2, 3, 4, 5, 6, 7, 8])).toBeCloseTo(10 / 256, 12);
    expect(signedRankTest([1, 1, 1, 1, 0])).toBeCloseTo(2 / 16, 12);
    expect(signedRankTest([])).toBe(1);
  });

  test('without a change a test errs no more often than it says', async () => {
    const values = fc.array(fc.integer({ min: 0, max: 3 }), { minLength: 2, maxLength: 7 });
    await fc.assert(
      fc.property(values, fc.integer({ min: 1, max: 6 }), (all, cut) => {
        const size = Math.min(cut, all.length - 1);
        // Over every choice of the later ones, at most a share p has a probability up to p.
        const splits = choices(all.length, size).map((chosen) =>
          rankSumTest(
            all.filter((_, at) => !chosen.includes(at)),
            all.filter((_, at) => chosen.includes(at)),
          ),
        );
        for (const p of splits)
          expect(splits.filter((other) => other <= p + 1e-12).length / splits.length).toBeLessThanOrEqual(p + 1e-9);
      }),
      { numRuns: 30 },
    );
  });

  test("Holm's correction asks the most of the smallest", () => {
    expect(holm([0.01, 0.04, 0.03], 0.05)).toEqual([true, false, false]);
    expect(holm([0.01, 0.02, 0.05], 0.05)).toEqual([true, true, true]);
    expect(holm([], 0.05)).toEqual([]);
  });
});

function choices(of: number, size: number, from = 0): readonly (readonly number[])[] {
  if (size === 0) return [[]];
  return Array.from({ length: of - from }, (_, step) => from + step).flatMap((first) =>
    choices(of, size - 1, first + 1).map((rest) => [first, ...rest]),
  );
}

const letters: Readonly<Record<string, ChaosVerdict>> = { p: 'pass', f: 'fail', i: 'inconclusive' };

/** Runs one after the other; each word has the verdicts of one experiment. */
function runs(
  verdicts: Readonly<Record<string, string>>,
  change: Partial<RunRecord> = {},
  p99 = [10],
): readonly RunRecord[] {
  const length = Math.max(...Object.values(verdicts).map((word) => word.length));
  return Array.from({ length }, (_, at) => ({
    format: 'qflow-chaos-record',
    formatVersion: 1,
    id: `run-${at}`,
    startedAt: `2026-12-${String(at + 1).padStart(2, '0')}T00:00:00.000Z`,
    durationMs: 1,
    version: '0.1.0',
    environment: 'simulation',
    target: { name: 'qflow', version: '0.1.0', digest: null },
    seed: at,
    settings: { intensity: 0.5 },
    exitCode: 0,
    experiments: Object.entries(verdicts).map(([id, word]) => ({
      id,
      verdict: letters[word[at] ?? 'p']!,
      reason: 'because',
      seed: at,
      figures: { mttr: null, availability: 1, latencyP99Harm: p99[at % p99.length]! },
    })),
    ...change,
  }));
}

describe('the trend', () => {
  test('finds an experiment that began to fail, and calls one flaky that always failed now and then', () => {
    const [worse, flaky, steady] = trendOf(runs({ a: 'ppppppppppfffff', b: 'pfppppfpppfpppp', c: 'ppppppppppppppp' }));

    expect(worse).toMatchObject({ id: 'a', worse: [{ what: 'failures', before: 0, later: 1 }], flaky: null });
    expect(worse!.worse[0]!.probability).toBeCloseTo(1 / 3003, 12);
    expect(flaky).toMatchObject({ worse: [], flaky: { failed: 3, runs: 15 } });
    expect(steady).toMatchObject({ worse: [], flaky: null });
  });

  test('finds a figure that got worse, and does not take one for it that got better', () => {
    const slower = [10, 11, 12, 10, 11, 12, 10, 11, 12, 13, 20, 21, 22, 23, 24];
    expect(trendOf(runs({ a: 'p'.repeat(15) }, {}, slower))[0]!.worse).toMatchObject([
      { what: 'latencyP99Harm', before: 11, later: 22 },
    ]);
    expect(trendOf(runs({ a: 'p'.repeat(15) }, {}, slower.toReversed()))[0]!.worse).toEqual([]);
  });

  test('leaves out runs of other systems and settings, and verdicts that decide nothing', () => {
    const others = runs({ a: 'ffffffffff' }, { settings: { intensity: 1 } });
    const [trend] = trendOf([...others, ...runs({ a: 'ppip' })]);

    expect(trend!.verdicts.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'inconclusive', 'pass']);
    expect(trend).toMatchObject({ worse: [], flaky: null });
    expect(trendOf([])).toEqual([]);
  });
});

test('the trend keeps an experiment that the last run lacks, whatever its settings, but none of another system', () => {
  const other = runs({ c: 'f' }, { target: { name: 'etcd', version: '3', digest: null } });
  const records = [...other, ...runs({ a: 'pppppfffff' }), ...runs({ b: 'p' }, { settings: { intensity: 1 } })];

  expect(trendOf(records)).toMatchObject([{ id: 'a', worse: [{ what: 'failures' }] }, { id: 'b' }]);
  expect(trendOf(records, [{ id: 'b' }])).toMatchObject([{ id: 'b' }]);
});

describe('figures of another definition', () => {
  /** Ten runs, in which the MTTR and the p99 have this value. */
  const measuring = (value: number, mttr?: string): readonly RunRecord[] =>
    runs({ a: 'p'.repeat(10) }, mttr === undefined ? {} : { definitions: { mttr, latencyP99Harm: 'The p99.' } }).map(
      (run) => ({
        ...run,
        experiments: run.experiments.map((one) => ({ ...one, figures: { mttr: value, latencyP99Harm: value } })),
      }),
    );
  const cases = [
    { before: 'By outage.', later: 'By fault.', redefined: ['mttr'], kept: ['latencyP99Harm'] },
    { before: undefined, later: 'By fault.', redefined: ['mttr'], kept: ['latencyP99Harm'] },
    { before: 'By fault.', later: 'By fault.', redefined: [], kept: ['mttr', 'latencyP99Harm'] },
    { before: undefined, later: undefined, redefined: [], kept: ['mttr', 'latencyP99Harm'] },
  ];

  test.for(cases)('are left out of the trend: $before, then $later', ({ before, later, redefined, kept }) => {
    const trends = trendOf([...measuring(1, before), ...measuring(9, later).slice(5)]);

    expect(trends).toMatchObject([{ redefined, worse: kept.map((what) => ({ what })) }]);
  });

  test.for(cases)('are left out of a comparison: $before, then $later', ({ before, later, redefined, kept }) => {
    const comparison = compared(measuring(1, before)[0]!, measuring(9, later)[0]!);

    expect(comparison).toMatchObject({ redefined, figures: kept.map((metric) => ({ metric })) });
  });
});

test('two runs are compared by verdicts, and by figures over all experiments', () => {
  const [before] = runs({ a: 'p', b: 'p', c: 'f', d: 'p' }, {}, [10]);
  const [later] = runs({ a: 'f', b: 'p', c: 'p', e: 'p' }, {}, [12]);

  expect(compared(before!, later!)).toEqual({
    changes: [
      { id: 'a', from: 'pass', to: 'fail', reason: 'because' },
      { id: 'c', from: 'fail', to: 'pass', reason: 'because' },
    ],
    probability: 1,
    figures: [
      { metric: 'availability', title: 'available', pairs: 3, greater: 0, smaller: 0, probability: 1 },
      { metric: 'latencyP99Harm', title: 'p99', pairs: 3, greater: 3, smaller: 0, probability: 0.25 },
    ],
    redefined: [],
    onlyBefore: ['d'],
    onlyLater: ['e'],
    isAlike: true,
  });
});

test('a regression is a failure that is new, or more of them; one that is known is none', () => {
  const found = (word: string) => regressionsIn(trendOf(runs({ a: word }))).map(({ why }) => why);

  expect(found('pppf')).toEqual(['fails, and it had not in 3 runs before']);
  expect(found('f')).toEqual(['fails, and there is no run before to compare with']);
  expect(found('fppf')).toEqual(['fails, and it had not in 2 runs before']);
  expect(found('fpf')).toEqual(['fails, and it had not in the run before']);
  expect(found('fpif')).toHaveLength(1);
  expect(found('pff')).toEqual([]);
  expect(found('pfif')).toEqual([]);
  expect(found('pppppppppppfffff')).toEqual(['failures got worse (exact rank-sum test, p = 0.00023)']);
  expect(found('pppp')).toEqual([]);
});

test('a failed trial is a regression of each experiment that last passed under the same conditions', () => {
  const records = runs({ a: 'fpi', b: 'ppf', c: 'ppp' });
  const found = (conditions: RunRecord) =>
    regressionsOfTrial(records, conditions, ['a', 'b', 'new']).map(({ experiment }) => experiment);

  expect(found(records[0]!)).toEqual(['a']);
  expect(found({ ...records[0]!, environment: 'docker' })).toEqual([]);
});
