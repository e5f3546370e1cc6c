import { fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { type ExperimentResult, type FailurePoint, resultSchema } from '../result/result.ts';
import { settingsSchema } from '../settings/settings.ts';
import { assemble, type FinishedExperiment } from './assemble.ts';
import { mergeResults } from './merge.ts';
import { noSamples, type Samples, unharmed } from './verdict/experiment-outcome.ts';

const settings = settingsSchema.parse({});
const startedAt = '2027-01-01T00:00:00.000Z';

function finished(id: string, samples: Partial<Samples>, changes: Partial<ExperimentResult> = {}): FinishedExperiment {
  const outcome = unharmed(
    { id, question: '?', expectation: '.', clusterSize: 3, seed: 1, verdict: 'inconclusive', reason: 'because' },
    settings,
  );
  const failure: FailurePoint = {
    experiment: id,
    category: 'safety',
    severity: 'critical',
    components: [],
    description: 'lost',
    evidence: [],
  };
  return {
    suite: id.split('/')[0]!,
    executionMs: 1,
    result: { ...outcome.detail, startedAt, artefacts: {}, replay: '', ...changes },
    outcome: {
      ...outcome,
      samples: { ...noSamples, observedMs: 10_000, ...samples },
      resilientBehaviors: [{ experiment: id, behavior: 'failed over' }],
      failurePoints: [failure],
    },
  };
}

function resultOf(all: readonly FinishedExperiment[], isHalted = false) {
  const run = { environment: fakeEnvironment(), target: fakeTarget, settings, seed: 1, runId: 'r1', version: '0' };
  return resultSchema.parse(assemble(run, all, { startedAt, durationMs: 1, interruption: null, isHalted }));
}

const outage = (toMs: number, isOver = true) => ({ fromMs: 0, toMs, isOver });

test('the summary has plain numbers, with the availability in percent, and the metrics beside them', () => {
  const { summary } = resultOf([
    finished('nodes/a', { outages: [outage(1_000)], due: 50, served: 7 }),
    finished('network/b', { outages: [outage(3_000)], due: 50, served: 50 }),
  ]);

  expect(summary).toMatchObject({ mttr: 2_000, mtbf: 8_000, availability: 57 });
  expect(summary.metrics).toMatchObject({
    mttr: { value: 2_000, n: 2, interval: [expect.any(Number), expect.any(Number)] },
    availability: { value: 0.57, n: 100 },
    longestOutage: { value: 3_000, n: 2 },
  });
});

test('the summary lists the behaviours and the failure points of all suites', () => {
  const { summary } = resultOf([finished('own/b', {}), finished('nodes/a', {})]);
  const both = [{ experiment: 'nodes/a' }, { experiment: 'own/b' }];

  expect(summary).toMatchObject({ resilientBehaviors: both, failurePoints: both });
});

test('without an outage or a request, the numbers are null', () => {
  expect(resultOf([finished('nodes/a', {})]).summary).toMatchObject({
    mttr: null,
    mtbf: null,
    availability: null,
    metrics: { mtbf: { atLeast: 10_000 } },
  });
});

test('an outage that had not ended leaves only lower bounds, also beside a longer one', () => {
  const { summary } = resultOf([finished('nodes/a', { outages: [outage(5_000), outage(1_000, false)] })]);

  expect(summary).toMatchObject({
    mttr: null,
    metrics: { mttr: { atLeast: 3_000 }, longestOutage: { value: null, atLeast: 5_000 } },
  });
});

test("an experiment's own longest outage goes before its samples, which lack the ramp of a production run", () => {
  const metrics = { longestOutage: { value: 4_000, unit: 'ms', n: 2, interval: null, definition: '' } };
  const { summary } = resultOf([finished('nodes/a', { outages: [outage(1_000)] }, { metrics })]);

  expect(summary.metrics.longestOutage).toMatchObject({ value: 4_000, n: 2 });
});

test('a run counts as halted only if the halt has aborted an experiment', () => {
  expect(resultOf([finished('nodes/a', {}, { verdict: 'aborted' })], true).run.isHalted).toBe(true);
  expect(resultOf([finished('nodes/a', {}, { verdict: 'pass' })], true).run.isHalted).toBeUndefined();
});

test('merged shards keep the definitions of the release that measured them', () => {
  const one = finished('nodes/a', { outages: [outage(1_000)] });
  const result = resultOf([one]);
  result.summary.metrics.mttr.definition = 'An earlier one.';
  const figures = [{ id: 'nodes/a', executionMs: 1, samples: one.outcome.samples }];

  const merged = mergeResults([{ result, figures }], { runId: 'all', strict: false, experiments: [one.result] });

  expect(merged.summary).toMatchObject({ mttr: 1_000, metrics: { mttr: { definition: 'An earlier one.' } } });
});
