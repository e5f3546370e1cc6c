import { expect, test } from 'vitest';
import { resilienceScore } from './analysis/score.ts';
import { summary } from './console/summary.ts';
import { formats } from './formats/catalogue.ts';
import { compared } from './history/comparison.ts';
import { migrateRecord } from './history/migrate.ts';
import { type RunRecord, recordOf } from './history/record.ts';
import { trendOf } from './history/trend.ts';
import { runWith } from './testing/runs.ts';

const starved = { environment: 'processes', verdict: 'inconclusive', reason: 'no steady state' } as const;
const passed = { verdict: 'pass', reason: 'all hold' } as const;
const first = { ...starved, ratePerSecond: 50 };
const second = { ...starved, ratePerSecond: 25 };
const inSimulation = { environment: 'simulation', ratePerSecond: 50 };
const simulated = runWith({
  ...passed,
  cases: undefined,
  attempts: [first, second, { ...passed, ...inSimulation }],
  metrics: {},
});

test('the console tells each attempt, and its last line counts the results from simulation', () => {
  const lines = summary(simulated, { width: undefined, colors: false }).trimEnd().split('\n');

  expect(lines).toEqual(
    expect.arrayContaining([
      '  calls/traffic: attempt 1, at 50 requests a second: inconclusive: no steady state',
      '  calls/traffic: attempt 2, at 25 requests a second: inconclusive: no steady state',
      '  calls/traffic: attempt 3, in simulation: pass (its times are virtual, so it has no metrics)',
    ]),
  );
  expect(lines.at(-1)).toContain('with 1 result from simulation');
});

test('a verdict at a lower rate is not told as one from simulation', () => {
  const result = runWith({ ...passed, cases: undefined, attempts: [first, { ...second, ...passed }] });

  const text = summary(result, { width: undefined, colors: false });

  expect(text).toContain('with 1 result at a lower rate');
  expect(text).not.toContain('from simulation');
});

test.each(['html', 'markdown', 'junit', 'csv'])('the %s report names the attempt that gave the verdict', (name) => {
  const [file] = formats.find((format) => format.name === name)!.render(simulated, []);

  expect(file!.content).toContain('attempt 3, in simulation');
});

const failed = { verdict: 'fail', reason: 'a write is lost' } as const;

test('a simulated pass counts in no score, and a simulated failure does', () => {
  const proof = { proved: true };
  const faults = [
    {
      fault: 'crash',
      description: '',
      nodes: [],
      asked: {},
      effective: {},
      injectedAtMs: 1,
      healedAtMs: 2,
      proof,
      healed: proof,
    },
  ];
  const scoreOf = (outcome: typeof passed | typeof failed, conditions: typeof inSimulation) =>
    resilienceScore(runWith({ ...outcome, faults, metrics: {}, attempts: [first, { ...conditions, ...outcome }] }));

  expect(scoreOf(passed, inSimulation)).toMatchObject({ value: null, n: 0 });
  expect(scoreOf(failed, inSimulation)).toMatchObject({ value: 0, n: 1 });
  expect(scoreOf(passed, second)).toMatchObject({ value: 50, n: 1 });
});

test('a simulated pass is no pass in a trend or a comparison', () => {
  const [before, later] = [recordOf(runWith(failed)), recordOf(simulated)];

  expect(trendOf([before, later])).toMatchObject([
    { verdicts: [{ verdict: 'fail' }, { verdict: 'inconclusive' }], flaky: null },
  ]);
  expect(compared(before, later).changes).toMatchObject([{ to: 'inconclusive' }]);
});

const { definitions, ...record } = recordOf(simulated);
const stored: RunRecord = { ...record, experiments: record.experiments.map((one) => ({ ...one, ...passed })) };
const uncollected = { ...stored, settings: { metricsCollection: false } };
const real = runWith({ ...passed, metrics: {} });

test.for([
  ['its result has a simulated attempt', uncollected, simulated, 'inconclusive'],
  ['its result has none', stored, real, 'pass'],
  ['a later run has replaced its result', stored, { ...real, run: { ...real.run, id: 'later' } }, 'inconclusive'],
  ['it has neither collected metrics nor a result', uncollected, undefined, 'pass'],
  ['the whole run was simulated', { ...stored, environment: 'simulation' }, undefined, 'pass'],
] as const)('a pass without figures in a record of 0.7.0, where %s', ([, earlier, result, verdict]) => {
  expect(migrateRecord(earlier, () => result).experiments).toMatchObject([{ verdict }]);
});
