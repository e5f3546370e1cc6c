import type {
  ChaosTestResults,
  ExperimentResult,
  FailurePoint,
  LeftOut,
  MeasuredMetric,
  ResilientBehavior,
} from '@qflow/core';
import { categoriesOf } from '@qflow/core';

/** All experiments of a run, in the order of the categories. */
export const detailsOf = (result: ChaosTestResults): readonly ExperimentResult[] =>
  categoriesOf(result).flatMap(({ details }) => details);

const urgency = ['fail', 'aborted', 'inconclusive', 'pass', 'not-runnable'] as const;

/** What went wrong at the front; those of one verdict stay in their order. */
export const worstFirst = (details: readonly ExperimentResult[]): readonly ExperimentResult[] =>
  urgency.flatMap((verdict) => details.filter((detail) => detail.verdict === verdict));

export const resilientBehaviorsOf = (result: ChaosTestResults): readonly ResilientBehavior[] =>
  categoriesOf(result).flatMap(({ resilientBehaviors }) => resilientBehaviors);

/** One way in which the system held, with all experiments that saw it. */
export interface SeenBehavior {
  readonly behavior: string;
  readonly mechanism: string;
  readonly experiments: readonly string[];
}

/** Each behaviour once, in the order in which they were first seen. */
export const behaviorsSeen = (result: ChaosTestResults): readonly SeenBehavior[] =>
  eachOnce(
    resilientBehaviorsOf(result).map(({ behavior, mechanism = '', experiment }) => [
      experiment,
      { behavior, mechanism },
    ]),
  );

/** One part that experiments did without, since the target did not allow it, with all of them. */
export interface MissingPart extends LeftOut {
  readonly experiments: readonly string[];
}

/** What was left out of the experiments that ran, each part once. */
export const partsLeftOut = (result: ChaosTestResults): readonly MissingPart[] =>
  eachOnce(detailsOf(result).flatMap(({ id, leftOut = [] }) => leftOut.map((part) => [id, part] as const)));

/** Equal things as one, with the experiments that have them. */
function eachOnce<Thing extends object>(
  all: readonly (readonly [experiment: string, thing: Thing])[],
): readonly (Thing & { readonly experiments: readonly string[] })[] {
  const found = new Map<string, Thing & { readonly experiments: string[] }>();
  for (const [experiment, thing] of all) {
    const key = JSON.stringify(thing);
    const known = found.get(key) ?? { ...thing, experiments: [] };
    found.set(key, known);
    if (!known.experiments.includes(experiment)) known.experiments.push(experiment);
  }
  return [...found.values()];
}

export const failurePointsOf = (result: ChaosTestResults): readonly FailurePoint[] =>
  categoriesOf(result).flatMap(({ failurePoints }) => failurePoints);

/** The three figures that stand in every overview, by their names in `metrics`. */
export const headlines = [
  { metric: 'mttr', title: 'recovery' },
  { metric: 'availability', title: 'available' },
  { metric: 'latencyP99Harm', title: 'p99' },
] as const;

export const headlineOf = (
  detail: ExperimentResult,
  metric: (typeof headlines)[number]['metric'],
): MeasuredMetric | undefined => detail.metrics[metric];
