import { traitsOf } from '@qflow/protocols';
import type { Case } from '../cases/case.ts';
import { groupsOf } from '../effects/facts.ts';
import { hasData, type Point } from '../trace/point.ts';

// A framework makes a hundred calls for one request, and a recording has a hundred endpoints. So each gets its most telling cases,
// and `--all-cases` runs the others.

export const MOST_HOLDS = 4;
export const MOST_FAULTS = 12;
export const MOST_KILLS = 2;

const laneOf = ({ requests = [], point }: Case): number => requests.findIndex(({ calls }) => calls.includes(point!));
const callsOf = (one: Case): readonly Point[] => one.requests?.[laneOf(one)]?.calls.filter(hasData) ?? [];
const changes = ({ kind, isEmpty }: Point): boolean => kind === 'write' && !isEmpty;

function best(cases: readonly Case[], most: number, rankOf: (one: Case) => number): readonly Case[] {
  const ranked = cases.map((one) => ({ ...one, rank: rankOf(one) }));
  const chosen = ranked
    .filter(({ rank }) => Number.isFinite(rank))
    .sort((one, other) => one.rank - other.rank)
    .slice(0, most);
  return ranked.map((one) => ({ ...one, isEquivalent: !chosen.includes(one) }));
}

/** First the last read before each write, when all checks have passed; then the commits that others follow. */
function rankOfHold(one: Case): number {
  // It holds a tick, or a request beside a job.
  if (laneOf(one) < 0) return one.isEquivalent ? Number.POSITIVE_INFINITY : one.rank;
  const calls = callsOf(one);
  const place = calls.indexOf(one.point!);
  const [earlier, later] = [calls.slice(0, place + 1), calls.slice(place + 1)];
  const { kind, isDurable, isOfJob, isInTransaction } = one.point!;
  const holdsLocks =
    isInTransaction && earlier.slice(earlier.findLastIndex((call) => call.isDurable) + 1).some(changes);
  if (place >= 0 && kind === 'read' && later[0]?.kind === 'write' && !holdsLocks) return earlier.some(changes) ? 1 : 0;
  if (one.isEquivalent) return Number.POSITIVE_INFINITY;
  if (one.isBeforeCommit) return 3;
  if (isDurable) return later.some((call) => call.isDurable) || isOfJob ? 2 : Number.POSITIVE_INFINITY;
  // Of the other reads, a later one has more checks behind it.
  return later.some((call) => call.isDurable) ? 2.5 + one.rank - place / (2 * calls.length) : Number.POSITIVE_INFINITY;
}

/** @param cases of one pair */
export const chooseHolds = (cases: readonly Case[]): readonly Case[] =>
  groupsOf(cases, (one) => String(laneOf(one))).flatMap((own, _, lanes) =>
    best(own, lanes.filter(([one]) => laneOf(one!) >= 0).length === 1 ? MOST_HOLDS : MOST_HOLDS - 1, rankOfHold),
  );

/** A plain update is otherwise not held before its commit. Where it is the whole request, that is the one race to run. */
export function atLeastOne(cases: readonly Case[]): readonly Case[] {
  const only = cases.every(({ isEquivalent }) => isEquivalent) && cases.find(({ isBeforeCommit }) => isBeforeCommit);
  return cases.map((one) => (one === only ? { ...one, isEquivalent: false } : one));
}

/** After the commits and the writes come the reads of written tables, whose errors may pass for "not found". */
function rankOfFault(one: Case): number {
  const { point, fault, rank, isEquivalent } = one;
  if (isEquivalent) return Number.POSITIVE_INFINITY;
  if (point === undefined || point.isDurable) return rank;
  const written = callsOf(one).flatMap(({ writes }) => writes);
  return fault === 'error' && point.touches.some((table) => written.includes(table))
    ? Math.min(rank, 2)
    : Number.POSITIVE_INFINITY;
}

export const chooseFaults = (cases: readonly Case[]): readonly Case[] => best(cases, MOST_FAULTS, rankOfFault);

/** A death after the last durable call leaves the whole effect. */
export const chooseKills = (cases: readonly Case[]): readonly Case[] =>
  best(cases, MOST_KILLS * new Set(cases.map(({ point }) => point!.caller)).size, (one) => {
    const durable = callsOf(one).filter(({ isDurable }) => isDurable);
    if (one.fault === 'killed before' && !one.isEquivalent) return -1;
    if (one.isEquivalent || durable.at(-1) === one.point) return Number.POSITIVE_INFINITY;
    return traitsOf(one.point!.protocol).usuallyCaches && !one.point!.isPoll ? 1 : 0;
  });
