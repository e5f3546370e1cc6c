import { groupsOf, type NonEmpty } from '@qflow/core';
import type { Observation } from '../observation.ts';

/** The last pause plans of a round are offered to every worker, so many for each. The first to come takes one, so all end together. */
const OFFERED_TO_ALL = 8;

/** The pauses in one test that one worker has to make. */
export interface PausePlan {
  /** The test to run. */
  readonly carrier: string | undefined;
  /** In their order. */
  readonly stops: NonEmpty<Observation>;
}

export const pausePlanOf = (stops: NonEmpty<Observation>): PausePlan => {
  const sorted = [...new Set(stops)].sort((one, other) => one.order - other.order) as NonEmpty<Observation>;
  return { carrier: sorted.at(-1)!.carrier, stops: sorted };
};

/**
 * Gives the pause plans of each worker. Neighbours stay together, since they share files to load and set-ups.
 * @param takesLong each pause plan has cases, which cost far more than its test
 */
export function deal(
  pausePlans: readonly PausePlan[],
  workers: number,
  takesLong: boolean,
): readonly (readonly PausePlan[])[] {
  const sorted = pausePlans.toSorted((one, other) => one.stops[0].order - other.stops[0].order);
  const offered = takesLong ? sorted.slice(-OFFERED_TO_ALL * workers) : [];
  const dealt = sorted.filter((pausePlan) => !offered.includes(pausePlan));
  const shares = Array.from({ length: workers }, () => [...offered]);
  let count = 0;
  for (const ofTest of groupsOf(dealt, ({ carrier = '' }) => carrier)) {
    shares[Math.floor((count * workers) / dealt.length)]!.push(...ofTest);
    count += ofTest.length;
  }
  return shares.filter(({ length }) => length > 0);
}
