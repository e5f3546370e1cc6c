import { type ChaosTestResults, testedPathSchema, verdictSchema } from '@qflow/core';
import * as z from 'zod';
import { keyMetrics, readingSchema } from '../analysis/key-metrics.ts';
import { isSimulatedPass } from '../attempts.ts';
import { endpointVerdicts } from '../cases/endpoints.ts';
import { detailsOf, headlines } from '../details.ts';
import { definitionsOf } from './definitions.ts';
import { testedPathsOf } from './tested-paths.ts';

/** What later runs know of a run: small, so that a thousand of them are read at once. Fields may be added, none is taken away. */
export const recordSchema = z.object({
  format: z.literal('qflow-chaos-record'),
  formatVersion: z.literal(1),
  id: z.string(),
  startedAt: z.string(),
  durationMs: z.number(),
  /** Of Qflow Chaos. */
  version: z.string(),
  environment: z.string(),
  target: z.object({ name: z.string(), version: z.string(), digest: z.string().nullable() }),
  /** The file that describes a system without a name of its own. */
  source: z.string().optional(),
  seed: z.number(),
  settings: z.record(z.string(), z.unknown()),
  exitCode: z.number(),
  /** The kill switch aborted some of its experiments. */
  isHalted: z.literal(true).optional(),
  /** Of `metrics` and of the `figures` of the experiments, by name. Absent up to 0.7.0. */
  definitions: z.record(z.string(), z.string()).optional(),
  /** The key metrics of the whole run. */
  metrics: z.record(z.string(), readingSchema).optional(),
  experiments: z.array(
    z.object({
      id: z.string(),
      verdict: verdictSchema,
      reason: z.string(),
      isCausedBySystem: z.literal(true).optional(),
      seed: z.number(),
      /** Of recorded traffic: the endpoints with a new finding, and those that have run all their cases without one. */
      endpoints: z.record(z.string(), verdictSchema).optional(),
      /** Of tests and traffic: all paths of the endpoints that have had a case. */
      paths: z.array(testedPathSchema).optional(),
      /** The headline figures by their names in `metrics` of the result; null where there is no value. */
      figures: z.record(z.string(), z.number().nullable()),
    }),
  ),
});
export type RunRecord = z.infer<typeof recordSchema>;

/** A pass from a simulated attempt, as a real run's record has it. So it counts in no trend or comparison, and clears no failure. */
export const simulatedPass = {
  verdict: 'inconclusive',
  reason: 'the host was starved, and it passed only in simulation',
} as const;

export const recordOf = (result: ChaosTestResults): RunRecord => {
  const { id, startedAt, durationMs, environment, target, seed, settings } = result.run;
  return {
    format: 'qflow-chaos-record',
    formatVersion: 1,
    ...{ id, startedAt, durationMs, version: result.version, environment, target, seed, settings },
    ...sourceOf(result.run),
    exitCode: result.exitCode,
    ...(result.run.isHalted && { isHalted: true }),
    definitions: definitionsOf(result),
    metrics: Object.fromEntries(keyMetrics.map(({ name, read }) => [name, read(result)])),
    experiments: detailsOf(result).map((detail) => ({
      id: detail.id,
      ...(isSimulatedPass(detail) ? simulatedPass : { verdict: detail.verdict, reason: detail.reason }),
      ...(detail.isCausedBySystem ? { isCausedBySystem: true as const } : {}),
      seed: detail.seed,
      ...(detail.endpoints && { endpoints: endpointVerdicts(detail), paths: testedPathsOf(detail) }),
      figures: Object.fromEntries(headlines.map(({ metric }) => [metric, detail.metrics[metric]?.value ?? null])),
    })),
  };
};

/** The names of systems whose description gives none. */
const defaultNames = ['own-system', 'command'];

type Described = Pick<ChaosTestResults['run'], 'source'> & { readonly target: { readonly name: string } };

export const sourceOf = ({ target, source }: Described): Pick<RunRecord, 'source'> =>
  source !== undefined && defaultNames.includes(target.name) ? { source: source.replace(/^\.\//, '') } : {};

export type Conditions = Pick<RunRecord, 'environment' | 'settings' | 'source'> & {
  readonly target: { readonly name: string };
};

/** A record without a source matches any. */
export const areOfOneSystem = (one: Conditions, other: Conditions): boolean =>
  one.target.name === other.target.name &&
  (one.source === undefined || other.source === undefined || one.source === other.source);

/** Runs of one system in one environment under the same settings. */
export const areComparable = (one: Conditions, other: Conditions): boolean =>
  areOfOneSystem(one, other) && conditionsOf(one) === conditionsOf(other);

const conditionsOf = ({ environment, settings }: Conditions): string =>
  JSON.stringify([environment, Object.entries(settings).sort(([one], [other]) => (one < other ? -1 : 1))]);
