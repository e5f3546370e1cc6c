import { REVISIONS, sinceOfAll } from '@qflow/core';
import { groupsOf } from '../effects/facts.ts';
import { isNamedRecord } from '../effects/names.ts';
import type { Exchange, Write } from '../model/exchange.ts';
import { canBorrow } from '../model/invocation.ts';
import { isAmong } from '../trace/point.ts';
import type { Filter } from './filter.ts';
import { bySince, type Meeting, meetingsIn } from './meetings.ts';
import type { Observed } from './observed.ts';
import { isWeak, type Path } from './paths.ts';

/** Of the requests of other tests, so many are tried for one path, and so many are raced. */
export const MOST_LOANS = { tried: 8, raced: 3 };

/** Two requests that have followed each other, and the place where they race. */
export interface Pairing {
  /** Stands for all races of the same two paths. */
  readonly key: string;
  readonly path: Path;
  /** The request of that path whose subject gets these cases. */
  readonly sample: Write;
  /** The request before which they run. */
  readonly at: Exchange;
  /** The first one that replays is raced. */
  readonly alternatives: readonly Meeting[];
}

/** Two paths of different tests. The request of `other` is tried in the test of `owner`, with the ids and the login of that test. */
export interface Loan {
  readonly owner: Path;
  readonly other: Path;
  /** The first of `REVISIONS` that borrowed one for the other. */
  readonly since: number | undefined;
}

export interface Partners {
  readonly pairings: readonly Pairing[];
  /** Those of each owner are in the order in which they are tried. */
  readonly loans: readonly Loan[];
}

const pairKey = (kinds: readonly string[]): string => kinds.toSorted().join('\n');

/** @param due the paths that get their own cases, in their order */
export function partnersIn(observed: Observed, due: readonly Path[], filter: Filter): Partners {
  const { paths, sequences, foreignKeys, traffic } = observed;
  const kindOf = (one: Exchange): string => `${one.endpoint} ${paths.of(one)?.id}`;
  const keyOf = ({ first, second }: Meeting): string => pairKey([kindOf(first), kindOf(second)]);
  const found = sequences
    .flatMap((sequence) => meetingsIn(sequence, foreignKeys, kindOf))
    .map((all) => ({
      nearest: all[0]!,
      all: all.filter(({ first, second }) => ![first, second].some(paths.isSkipped)),
    }))
    .filter(({ all }) => all.length > 0);

  if (traffic.tape.every(({ test }) => test === undefined)) {
    // Any path can replay a recorded pair. The later one does, when the controls of both are known.
    const pairings = found.flatMap(({ nearest, all }): Pairing | [] => {
      const both = [nearest.first, nearest.second].map(paths.nearestTo);
      const path = due.findLast((one) => both.includes(one));
      return path ? { key: keyOf(nearest), path, sample: path.sample, at: path.sample, alternatives: all } : [];
    });
    return { pairings, loans: [] };
  }

  const all = found.flatMap(({ all: meetings }): Pairing | [] => {
    const [{ first, second }] = meetings as [Meeting];
    // A refusal races with the write that has caused it.
    const sample = paths.of(second) ? (second as Write) : first;
    const path = paths.of(sample);
    if (path === undefined || !paths.of(first) || isWeak(paths.of(first)!)) return [];
    const alternatives = meetings.filter((one) => one.second === second).map((one) => dated(observed, one));
    return { key: keyOf(meetings[0]!), path, sample, at: second, alternatives };
  });
  const pairings = nearestOfEach(observed, filter.only ? all.filter(({ path }) => due.includes(path)) : all);
  const keys = new Set(pairings.map(({ key }) => key));
  const isWanted = (owner: Path, others: readonly Exchange[]): boolean =>
    filter.owns(owner.title, owner.endpoint.name) && others.some((one) => filter.wants(observed.namesOf(one)));
  return {
    pairings: pairings.filter(({ path, alternatives: [one] }) => isWanted(path, [one!.first, one!.second])),
    loans: loansIn(observed, filter, (one, other) => keys.has(pairKey([kindOf(one), kindOf(other)]))).filter(
      ({ owner, other }) =>
        isWanted(owner, [owner.sample, other.sample]) &&
        // The owner's other partners do not run, so only the baseline file tells whether a full run gets to this one.
        (due.includes(owner) || !isUnknownPair(observed, owner.sample, other.sample)),
    ),
  };
}

/** One test for each pair. A test that stands for the path anyway spares a second set of references. */
function nearestOfEach({ traffic, followsOrder }: Observed, all: readonly Pairing[]): readonly Pairing[] {
  const isApart = ({ path, at }: Pairing): number => Number(at !== path.sample && !followsOrder);
  const ranks = new Map(traffic.tape.map((one, rank) => [one, rank]));
  const ranked = all.toSorted(
    (one, other) => isApart(one) - isApart(other) || ranks.get(one.at)! - ranks.get(other.at)!,
  );
  return groupsOf(ranked, ({ key }) => key).map(([first]) => first!);
}

/** Whether the baseline file has both paths, and no race between them. */
function isUnknownPair({ known, paths }: Observed, one: Exchange, other: Exchange): boolean {
  const pairing = { endpoint: one.endpoint, path: paths.of(one)?.id ?? '', partner: other.endpoint };
  const partnerPath = paths.of(other)?.id;
  return known?.untestedIn({ ...pairing, ...(partnerPath && { partnerPath }) }, 'races') === 'pair';
}

const sinceOfPair = (observed: Observed, one: Exchange, other: Exchange): number | undefined =>
  observed.known?.predates(REVISIONS.plans) && isUnknownPair(observed, one, other) ? REVISIONS.plans : undefined;

function dated(observed: Observed, meeting: Meeting): Meeting {
  const since = sinceOfAll([meeting, { since: sinceOfPair(observed, meeting.first, meeting.second) }]);
  return { ...meeting, ...(since && { since }) };
}

/** The ids that a test of this path can give to a borrowed request. */
const idsIn = ({ endpoint }: Path): number => endpoint.name.split('{').length - 1;

const onlyAdds = ({ sample }: Path): number => Number(oldTablesOf(sample).length === 0);

/**
 * Each pair belongs to one path, so no pair runs twice. A path that only adds rows borrows the other, since only its own test has all
 * their parents. Otherwise the route with more ids borrows, since a test of a project has no id for a member of it.
 * Earlier releases let the later test borrow, and their baseline files hold those findings.
 * @param haveMet within one test
 */
function loansIn(observed: Observed, filter: Filter, haveMet: (one: Write, other: Write) => boolean): readonly Loan[] {
  const { paths, traffic, followsOrder } = observed;
  const byNeeds = (one: Path, other: Path): number =>
    followsOrder ? 0 : onlyAdds(one) - onlyAdds(other) || idsIn(one) - idsIn(other);
  const ranks = new Map(traffic.tape.map((one, rank) => [one, rank]));
  const all = paths.all
    .filter((path) => !isWeak(path) && !paths.isSkipped(path.sample))
    .sort((one, other) => byNeeds(one, other) || ranks.get(one.sample)! - ranks.get(other.sample)!);
  const mayBorrow = (owner: Path, other: Path): boolean =>
    canBorrow(owner.sample.invocation, other.sample.invocation) && !other.sample.invocation.isGuessed;
  return all.flatMap((owner, place) => {
    // The case of `--case` may come from a run in which the other path ranked earlier.
    const isOwner = (other: Path, at: number): boolean => at < place || !mayBorrow(other, owner) || !!filter.only;
    return all
      .filter((other, at) => other !== owner && mayBorrow(owner, other) && isOwner(other, at))
      .filter(({ sample }) => commonTablesOf(sample, owner.sample).length > 0 && !haveMet(sample, owner.sample))
      .map((other) => ({ owner, other, since: other.since ?? sinceOfLoan(other.sample, owner.sample) }))
      .sort((one, next) => bySince(one, next) || sharedLength(owner, next.other) - sharedLength(owner, one.other))
      .slice(0, MOST_LOANS.tried)
      .map((loan) => ({ ...loan, since: sinceOfPair(observed, owner.sample, loan.other.sample) ?? loan.since }));
  });
}

/** The number of segments with which both endpoints begin. */
function sharedLength(one: Path, other: Path): number {
  const segments = other.endpoint.name.split('/').slice(1);
  return [...one.endpoint.name.split('/').slice(1), '\n'].findIndex((segment, place) => segment !== segments[place]);
}

const oldTablesOf = ({ changes }: Exchange, onlyRemoved = false): readonly string[] =>
  changes.flatMap(({ table, before, after }) => (before && !(onlyRemoved && after) ? table : []));

/** The tables in which both change rows, or in which one removes rows and the other looks. */
const commonTablesOf = (one: Exchange, other: Exchange): readonly string[] => [
  ...oldTablesOf(one).filter((table) => oldTablesOf(other).includes(table)),
  ...oldTablesOf(one, true).filter((table) => isAmong(table, other.touches)),
  ...oldTablesOf(other, true).filter((table) => isAmong(table, one.touches)),
];

/** 0.5.0 saw fewer entries, and passed over some tables by their names. */
function sinceOfLoan(one: Exchange, other: Exchange): number | undefined {
  if (one.invocation.isNew) return REVISIONS.plans;
  return commonTablesOf(one, other).every((subject) => isNamedRecord({ subject })) ? REVISIONS.tables : undefined;
}
