import { sumBy } from 'es-toolkit/math';
import type { Service } from '../cluster/services.ts';
import { categoryNames, categoryOfSuite } from '../experiment/categories.ts';
import { groupBy } from '../groups.ts';
import { availability } from '../metrics/availability.ts';
import { resultOf } from '../metrics/catalogue.ts';
import type { Metric } from '../metrics/metric.ts';
import { betweenFailures, mtbf } from '../metrics/mtbf.ts';
import { longestOutage, mttr, repairOf } from '../metrics/mttr.ts';
import { shareOf } from '../metrics/statistics.ts';
import { endpointsOf, hasTestedNothing } from '../result/endpoint.ts';
import { findingsIn } from '../result/findings.ts';
import type {
  ChaosTestCategoryResults,
  ChaosTestResults,
  ChaosTestSummary,
  ChaosVerdict,
  ExperimentResult,
} from '../result/result.ts';
import { type Figure, longestOf, numbersOf } from '../result/summary.ts';
import type { Interrupted } from './interrupted.ts';
import type { RunnerOptions } from './runner.ts';
import { exitCodeOf } from './verdict/exit-code.ts';
import type { ExperimentOutcome, Samples } from './verdict/experiment-outcome.ts';

export interface FinishedExperiment {
  readonly suite: string;
  readonly result: ExperimentResult;
  readonly outcome: ExperimentOutcome;
  readonly executionMs: number;
}

/** What the document says of the run as a whole. */
export interface RunIdentity extends Pick<RunnerOptions, 'environment' | 'target' | 'settings' | 'seed' | 'runId'> {
  readonly version: string;
  readonly source?: string | undefined;
  readonly strict?: boolean;
  readonly audit?: ChaosTestResults['run']['audit'];
}

export interface RunTimes {
  readonly startedAt: string;
  readonly durationMs: number;
  readonly interruption: Interrupted['signal'] | null;
  readonly isHalted: boolean;
}

/** One document of all experiments of a run. */
export function assemble(
  options: RunIdentity,
  finished: readonly FinishedExperiment[],
  { startedAt, durationMs, interruption, isHalted }: RunTimes,
): ChaosTestResults {
  return {
    schemaVersion: 1,
    version: options.version,
    run: {
      id: options.runId,
      seed: options.seed,
      environment: options.environment.name,
      target: { name: options.target.name, version: options.target.version, digest: options.target.digest ?? null },
      ...(options.source !== undefined && { source: options.source }),
      host: hostOf(finished),
      startedAt,
      durationMs,
      settings: { ...options.settings },
      ...(options.target.services === undefined ? {} : { services: options.target.services.map(serviceRecord) }),
      ...(options.audit === undefined ? {} : { audit: options.audit }),
      ...(isHalted && verdictsOf(finished).includes('aborted') && { isHalted }),
    },
    ...totalsOf(finished, { mttr, mtbf, availability, longestOutage }),
    exitCode: exitCodeOf({
      verdicts: verdictsOf(finished),
      hasResidue: finished.some(({ result }) => result.residue.length > 0),
      interruption,
      strict: options.strict ?? false,
    }),
  };
}

export function verdictsOf(finished: readonly FinishedExperiment[]): readonly ChaosVerdict[] {
  const details = finished.map(({ result }) => result);
  const verdicts = details.map(({ verdict }) => verdict);
  return hasTestedNothing(details) ? [...verdicts, 'inconclusive'] : verdicts;
}

const serviceRecord = ({ name, nodes, role = 'server', calls = [], protocol, external }: Service) => ({
  name,
  nodes: [...nodes],
  role,
  calls: [...calls],
  ...(protocol === undefined ? {} : { protocol }),
  ...(external === undefined ? {} : { external }),
});

type Definitions = Record<keyof ChaosTestSummary['metrics'], Pick<Metric, 'unit' | 'definition'>>;

/** The experiments by suite, and their summary. @param definitions of the release that took the samples */
export function totalsOf(finished: readonly FinishedExperiment[], definitions: Definitions) {
  const byCategory = groupBy(finished, ({ suite }) => categoryOfSuite[suite as keyof typeof categoryOfSuite]);
  const categories = Object.fromEntries(
    categoryNames.map((category) => [category, categoryOf(category, byCategory.get(category) ?? [])]),
  ) as Record<(typeof categoryNames)[number], ChaosTestCategoryResults>;
  const suites = [...groupBy(finished, ({ suite }) => suite)]
    .filter(([name]) => !Object.hasOwn(categoryOfSuite, name))
    .map(([name, own]) => categoryOf(name, own));
  const all = [...Object.values(categories), ...suites];
  const details = all.flatMap((category) => category.details);
  const metrics = pooledMetricsOf(finished, definitions);
  const findings = findingsIn(details).map(({ occurrences, ...finding }) => finding);
  const endpoints = endpointsOf(details);
  return {
    ...categories,
    ...(suites.length === 0 ? {} : { suites }),
    summary: {
      ...counts(finished),
      resilientBehaviors: all.flatMap(({ resilientBehaviors }) => resilientBehaviors),
      failurePoints: all.flatMap(({ failurePoints }) => failurePoints),
      ...numbersOf(metrics),
      metrics,
    },
    findings,
    ...(endpoints.length > 0 && { endpoints }),
  };
}

function categoryOf(
  category: ChaosTestCategoryResults['category'],
  finished: readonly FinishedExperiment[],
): ChaosTestCategoryResults {
  return {
    category,
    ...counts(finished),
    executionTime: finished.reduce((sum, { executionMs }) => sum + executionMs, 0),
    resilientBehaviors: finished.flatMap(({ outcome }) => [...outcome.resilientBehaviors]),
    failurePoints: finished.flatMap(({ outcome }) => [...outcome.failurePoints]),
    details: finished.map(({ result }) => result),
  };
}

/** Figures over all experiments come from the pooled samples, never from means of means. */
function pooledMetricsOf(finished: readonly FinishedExperiment[], defined: Definitions): ChaosTestSummary['metrics'] {
  const samples = finished.map(({ outcome }) => outcome.samples);
  const total = (key: 'due' | 'served' | 'observedMs'): number => sumBy(samples, (sample) => sample[key]);
  const found = samples.flatMap((sample) => sample.outages);
  const served = shareOf(total('served'), total('due'), 'no operation fell due under faults');
  // An experiment has samples also where it collects no metrics.
  const longest = finished.flatMap<Figure>(
    ({ result, outcome }) => result.metrics.longestOutage ?? outcome.samples.outages.map(lengthOf),
  );
  return {
    mttr: resultOf(defined.mttr, repairOf(found)),
    mtbf: resultOf(defined.mtbf, betweenFailures(total('observedMs'), found)),
    availability: resultOf(defined.availability, served),
    longestOutage: resultOf(defined.longestOutage, longestOf(longest)),
  };
}

const lengthOf = ({ fromMs, toMs, isOver }: Samples['outages'][number]): Figure =>
  isOver ? { value: toMs - fromMs, n: 1 } : { value: null, atLeast: toMs - fromMs, n: 1 };

function counts(finished: readonly FinishedExperiment[]) {
  const count = (wanted: ChaosVerdict): number => finished.filter(({ result }) => result.verdict === wanted).length;
  return {
    totalTests: finished.length,
    passed: count('pass'),
    failed: count('fail'),
    aborted: count('aborted'),
    inconclusive: count('inconclusive'),
    notRunnable: count('not-runnable'),
  };
}

/** The host as last read, with the worst starvation of all experiments. */
function hostOf(finished: readonly FinishedExperiment[]): ChaosTestResults['run']['host'] {
  const readings = finished.flatMap(({ outcome }) => outcome.host ?? []);
  const last = readings[readings.length - 1];
  const starvedMs = readings.reduce((worst, reading) => Math.max(worst, reading.starvedMs), 0);
  return { cores: last?.cores ?? 0, kernel: last?.kernel ?? 'unknown', load: last?.load ?? 0, starvedMs };
}
