import {
  type ChaosTestResults,
  categoriesOf,
  counted,
  type ExperimentResult,
  type FailurePoint,
  findingsIn,
  groupsOf,
  type LeftOut,
  type ResilientBehavior,
} from '@qflow/core';
import { uniq } from 'es-toolkit/array';
import { withAttempt } from './attempts.ts';
import { caseCounts } from './cases/coverage.ts';

/** All experiments of a run, in the order of the categories. */
export const detailsOf = (result: ChaosTestResults): readonly ExperimentResult[] =>
  categoriesOf(result).flatMap(({ details }) => details);

export const urgency = ['fail', 'aborted', 'inconclusive', 'pass', 'not-runnable'] as const;

export const hasBroken = ({ verdict }: Pick<ExperimentResult, 'verdict'>): boolean =>
  verdict === 'fail' || verdict === 'aborted';

export const suiteOf = ({ id }: Pick<ExperimentResult, 'id'>): string => id.split('/')[0] ?? id;

export const verifiedFaults = ({ faults }: ExperimentResult): ExperimentResult['faults'] =>
  faults.filter(({ injectedAtMs, proof, isAuxiliary }) => injectedAtMs !== null && proof.proved && !isAuxiliary);

/** The reason of a verdict, led by its attempt where there were several. */
export const outcomeOf = (detail: ExperimentResult): string => withAttempt(detail, shortReasonOf(detail));

/** The reason of a pass lists every check, so it is told by its counts. */
export function shortReasonOf(detail: ExperimentResult): string {
  if (detail.verdict !== 'pass') return detail.reason;
  const checks = counted(detail.checks.filter(({ verdict }) => verdict === 'pass').length, 'check');
  if (detail.cases !== undefined) return [checks, caseCounts(detail.cases), ...remarkCounts([detail])].join(', ');
  const faults = verifiedFaults(detail).length;
  const met = faults === 0 ? 'no fault' : `${counted(faults, 'fault')}${metBy(detail)}`;
  return [checks, met, ...evidenceIn(detail), ...remarkCounts([detail])].join(', ');
}

/** As in `evidence against n4 in 3 blocks`. */
const evidenceIn = ({ chain }: ExperimentResult): readonly string[] =>
  [...Map.groupBy(chain?.evidence ?? [], ({ accused }) => accused)].map(
    ([node, { length }]) => `evidence against ${node} in ${counted(length, 'block')}`,
  );

/** Only calls meet a fault on a dependency. Where they cannot be counted, the requests tell no more than its time. */
function metBy(detail: ExperimentResult): string {
  if (detail.underFaults === undefined) return '';
  const requests = counted(detail.underFaults.requests, 'request');
  const calls = verifiedFaults(detail).map((fault) => fault.calls);
  if (calls.every((count) => count === undefined)) return ` met by ${requests}`;
  if (!calls.every((count) => typeof count === 'number')) return ` during ${requests}`;
  const total = calls.reduce((sum, count) => sum + count, 0);
  return ` met by ${counted(total, 'call')}`;
}

/** The framework adds `lives` to every experiment on an application. */
export const isOfApplication = ({ checks, accepted = [] }: ExperimentResult): boolean =>
  [...checks, ...accepted].some(({ name }) => name === 'lives' || name === 'recovers');

/** `2 warnings`, `1 accepted failure`; nothing for none. */
export function remarkCounts(details: readonly ExperimentResult[]): readonly string[] {
  const findings = findingsIn(details);
  return Object.entries({ warning: 'warning', accepted: 'accepted failure' }).flatMap(([status, noun]) => {
    const count = findings.filter((one) => one.status === status).length;
    return count === 0 ? [] : counted(count, noun);
  });
}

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
  eachOnce(
    detailsOf(result).flatMap(({ id, leftOut = [] }) => leftOut.map(({ entries, ...part }) => [id, part] as const)),
  );

/** Equal things as one, with the experiments that have them. */
function eachOnce<Thing extends object>(
  all: readonly (readonly [experiment: string, thing: Thing])[],
): readonly (Thing & { readonly experiments: readonly string[] })[] {
  return groupsOf(all, ([, thing]) => JSON.stringify(thing)).map((same) => ({
    ...same[0][1],
    experiments: uniq(same.map(([experiment]) => experiment)),
  }));
}

export const failurePointsOf = (result: ChaosTestResults): readonly FailurePoint[] =>
  categoriesOf(result).flatMap(({ failurePoints }) => failurePoints);

/** The three figures that stand in every overview, by their names in `metrics`. */
export const headlines = [
  { metric: 'mttr', title: 'MTTR' },
  { metric: 'availability', title: 'available' },
  { metric: 'latencyP99Harm', title: 'p99' },
] as const;

/** Those of the three that any of these experiments has measured. */
export const headlinesIn = (details: readonly ExperimentResult[]) =>
  headlines.filter(({ metric }) =>
    details.some(({ metrics }) => (metrics[metric]?.value ?? metrics[metric]?.atLeast) !== undefined),
  );
