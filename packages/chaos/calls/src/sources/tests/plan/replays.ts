import { groupsOf, type KnownTraffic, type NonEmpty } from '@qflow/core';
import { digestOf } from '../../../cases/case-id.ts';
import { getOrInsert } from '../../../instruments/get-or-insert.ts';
import { type Access, accessOfStatements } from '../../../plan/conflicts/access.ts';
import { conflictOf, WITHIN_TEST } from '../../../plan/conflicts/conflict.ts';
import { MOST_TRIES } from '../../../plan/jobs.ts';
import { CAUSES, FARTHEST } from '../../../plan/request-pairs.ts';
import { hasSucceeded, type Observation } from '../observation.ts';

// Statements only choose what to replay. A path is the effect that a replay then has, since one statement may change any column.

/**
 * Of the requests that write to the same tables, so many are replayed: first those with other statements that write, and then those
 * that differ in any other way.
 */
const MOST_REPLAYS = { byWrites: 24, inAll: 6 };
/** Equal statements need not meet the same row, so each kind of pair is looked for in so many tests. */
const TESTS_OF_PAIR = 2;

/** Requests to one endpoint with the same outcome, that write to the same tables. The first is preferred. */
export type Group = NonEmpty<Observation>;

const compare = (one: string, other: string): number => Number(one > other) - Number(one < other);

/** No order of the tests changes it. A short name is mostly that of the plain case. */
export const byName = (one: Observation, other: Observation): number =>
  Number(one.isShared) - Number(other.isShared) ||
  one.test.length - other.test.length ||
  compare(one.test, other.test) ||
  one.order - other.order;

const kindOf = ({ endpoint, outcome, statements }: Observation): string =>
  `${endpoint} ${outcome?.status} ${outcome?.reportsError === true} ${statements.summary}`;

const accesses = new WeakMap<Observation, Access>();

export const accessOf = (one: Observation): Access =>
  getOrInsert(accesses, one, () => accessOfStatements(one.statements.all, one.endpoint));

const writesTableOf = (writer: Observation, reader: Observation): boolean =>
  accessOf(writer).written.some((table) => accessOf(reader).touched.includes(table));

const writes = (one: Observation): boolean => hasSucceeded(one) && one.statements.summary !== '';

/** A mail in memory, a file or a stored function shows in no statement. So each success of another method than GET may write. */
const mayWrite = (one: Observation): boolean => writes(one) || (hasSucceeded(one) && (!one.isRead || one.mayWriteLate));

export const groupsIn = (observations: readonly Observation[]): readonly Group[] =>
  groupsOf(observations.filter((one) => one.isRepeatable && mayWrite(one)).sort(byName), kindOf);

/** The tests that a baseline file has for the paths of this group. Two requests of one path may differ in what a race shows. */
export function knownIn(group: Group, known: KnownTraffic | undefined): readonly Observation[] {
  const wanted = known?.testedPaths(group[0].endpoint).map(({ request }) => request) ?? [];
  if (wanted.length === 0) return [];
  return groupsOf(
    group.filter(({ test }) => wanted.includes(digestOf(test))),
    ({ test }) => test,
  ).flatMap((ofTest) => chooseReplays(ofTest, false));
}

/** The requests of a group that are worth a replay. @param needsMore the replays so far have given a path no verdict */
export function chooseReplays(group: Group, needsMore: boolean): readonly Observation[] {
  const chosen = new Set(group.slice(0, 1));
  function addOneOfEach(traitOf: (one: Observation) => string, most: number): void {
    const seen = new Set([...chosen].map(traitOf));
    for (const one of group) {
      if (seen.size >= most) return;
      if (!seen.has(traitOf(one))) chosen.add(one);
      seen.add(traitOf(one));
    }
  }
  const [{ isRead, statements }] = group;
  if (isRead && statements.summary === '') return [...chosen];
  addOneOfEach((one) => one.statements.digestOfWrites, MOST_REPLAYS.byWrites);
  addOneOfEach((one) => `${one.statements.digestOfWrites} ${one.fields}`, MOST_REPLAYS.inAll);
  addOneOfEach((one) => `${one.statements.digest} ${one.fields}`, MOST_REPLAYS.inAll);
  addOneOfEach((one) => `${one.statements.digest} ${one.fields} ${one.input}`, MOST_REPLAYS.inAll);
  if (needsMore) addOneOfEach(({ test }) => test, MOST_TRIES);
  return [...chosen];
}

const isRefusal = ({ isRead, outcome, statements }: Observation): boolean =>
  !isRead &&
  outcome !== undefined &&
  (outcome.status < 400 ? outcome.reportsError === true && statements.summary === '' : outcome.status < 500);

interface Stretch {
  /** Stands for all stretches with the same two kinds of request. */
  readonly kind: string;
  readonly ends: readonly [Observation, Observation];
  readonly requests: readonly Observation[];
}

/** Each request of a test that may meet an earlier write, with the writes from that one on. */
function stretchesIn(test: readonly Observation[]): readonly Stretch[] {
  const earlier: Observation[] = [];
  return test.flatMap((second) => {
    const near = earlier.slice(-FARTHEST);
    const stretchFrom = (first: Observation, nearest = first): Stretch => ({
      kind: [kindOf(nearest), kindOf(second)].sort().join('\n'),
      ends: [nearest, second],
      requests: [...near.slice(near.indexOf(first)), second],
    });
    if (writes(second)) {
      earlier.push(second);
      const met = near.filter((first) => first.isEvent || conflictOf(accessOf(first), accessOf(second), WITHIN_TEST));
      return groupsOf(met, kindOf).map((same) => stretchFrom(same.at(-1)!));
    }
    const causes = near.filter((first) => writesTableOf(first, second)).slice(-CAUSES);
    return isRefusal(second) && causes.length > 0 ? [stretchFrom(causes[0]!, causes.at(-1))] : [];
  });
}

/** The requests to replay in order to find the pairs within tests. @param wants whether the pairs of an endpoint are raced */
export function replaysForPairs(
  observations: readonly Observation[],
  wants: (endpoint: string) => boolean,
): readonly Observation[] {
  const tests = groupsOf(
    observations.filter(({ isRepeatable }) => isRepeatable),
    ({ test }) => test,
  );
  const stretches = tests
    .flatMap(stretchesIn)
    .filter(({ ends }) => ends.some(({ endpoint }) => wants(endpoint)))
    .sort((one, other) => byName(one.ends[1], other.ends[1]));
  return groupsOf(stretches, ({ kind }) => kind).flatMap((same) =>
    groupsOf(same, ({ ends }) => ends[1].test)
      .slice(0, TESTS_OF_PAIR)
      .flatMap(([first]) => first.requests),
  );
}

/**
 * For each kind of write, one after which its endpoint has refused the next request of its test. A form refuses with 200, so any
 * response without a write counts. The more were accepted before it, the likelier is the cause a limit.
 */
export function replaysForLimits(observations: readonly Observation[]): readonly Observation[] {
  const all = groupsOf(observations, ({ test, endpoint }) => `${test}\n${endpoint}`).flatMap((same) =>
    same.flatMap((last, place) => {
      const next = same[place + 1];
      if (next?.outcome === undefined || next.outcome.status >= 500 || writes(next)) return [];
      const usesUp = writes(last) && last.statements.mayUseUp;
      const isLimit = usesUp && last.isRepeatable && !last.isRead && writesTableOf(last, next);
      return isLimit ? { last, accepted: same.slice(0, place).filter(writes).length } : [];
    }),
  );
  all.sort((one, other) => other.accepted - one.accepted || byName(one.last, other.last));
  return groupsOf(all, ({ last }) => kindOf(last)).map(([first]) => first.last);
}
