import { groupsOf, type NonEmpty } from '@qflow/core';
import { sortBy } from 'es-toolkit';
import type { Observation } from '../observation.ts';

/** The last pause plans of a round are offered to every worker, so many for each. The first to come takes one, so all end together. */
const OFFERED_TO_ALL = 8;

/** So many of the last pause plans of a queue, for each worker, go by their length. */
const SORTED_AT_END = 3;

/** The pauses in one test that one worker has to make. */
export interface PausePlan {
  /** The test to run. */
  readonly carrier: string | undefined;
  /** In their order. */
  readonly stops: NonEmpty<Observation>;
  /** The time of its cases. Absent where it only has replays. */
  expectedMs?(): number;
}

export const pausePlanOf = (stops: NonEmpty<Observation>): PausePlan => {
  const sorted = [...new Set(stops)].sort((one, other) => one.order - other.order) as NonEmpty<Observation>;
  return { carrier: sorted.at(-1)!.carrier, stops: sorted };
};

/** For a queue that all workers share. Its end has the longest pause plans first, so that no worker begins a long one last. */
export function withShortEnd(queue: readonly PausePlan[], workers: number): readonly PausePlan[] {
  // The first pause plan of each worker keeps its place, since it is the most urgent.
  const from = workers > 1 ? Math.max(workers, queue.length - SORTED_AT_END * workers) : queue.length;
  const end = queue.slice(from).map((pausePlan) => ({ pausePlan, shortness: -(pausePlan.expectedMs?.() ?? 0) }));
  return [...queue.slice(0, from), ...sortBy(end, ['shortness']).map(({ pausePlan }) => pausePlan)];
}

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
