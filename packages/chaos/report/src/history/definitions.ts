/**
 * A release may change what a metric means, so a record keeps the definitions of its figures. Two figures are compared only if their
 * definitions are equal: an MTTR over all blips says nothing about one over the faults that caused an outage.
 */
import type { ChaosTestResults } from '@qflow/core';
import { keyMetrics } from '../analysis/key-metrics.ts';
import { detailsOf, headlines } from '../details.ts';

/** The definition of each metric, by its name. */
type Definitions = Readonly<Record<string, string>>;

interface Defined {
  readonly definitions?: Definitions | undefined;
}

/** Records up to 0.7.0 have no definitions. These metrics of theirs have changed since, and the others have not. */
const unrecorded: Definitions = Object.fromEntries(
  ['mttr', 'mtbf', 'downtimeAdded'].map((name) => [name, 'As it was defined up to 0.7.0.']),
);

/** The definitions of all figures that a record keeps. */
export function definitionsOf(result: ChaosTestResults): Definitions {
  const kept = [...headlines.map(({ metric }) => metric), ...keyMetrics.map(({ name }) => name)];
  return Object.fromEntries(
    [...detailsOf(result), result.summary]
      .flatMap(({ metrics }) => Object.entries(metrics))
      .filter(([name]) => kept.includes(name))
      .map(([name, { definition }]) => [name, definition]),
  );
}

/** Undefined where the record does not tell. */
export const definitionIn = ({ definitions = unrecorded }: Defined, metric: string): string | undefined =>
  definitions[metric];

export function areDefinedAlike(metric: string, one: Defined, other: Defined): boolean {
  const [ours, theirs] = [definitionIn(one, metric), definitionIn(other, metric)];
  return ours === undefined || theirs === undefined || ours === theirs;
}
