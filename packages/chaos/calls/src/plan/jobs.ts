import { groupsOf } from '@qflow/core';
import { type CrossTestPair, MOST_CROSS_TEST_PAIRS } from './cross-test-pairs.ts';
import type { Exchange, Write } from './model/exchange.ts';
import type { Pairing } from './partners.ts';
import type { Path } from './paths.ts';
import type { Plan } from './plan.ts';

/** So many tests are tried for a path that gets no verdict. */
export const MOST_TRIES = 3;

/** A request of another test, to be tried as a partner. */
export interface Borrowing {
  readonly key: string;
  readonly donor: Write;
  /** So many requests of other tests may still be raced with its path. */
  readonly room: number;
}

/** The cases that run in one state, with one request as their subject. */
export interface Job {
  readonly path: Path;
  readonly sample: Write;
  /** The request before which its cases run. */
  readonly at: Exchange;
  /** Otherwise only its pairs are due. */
  readonly hasOwnCases: boolean;
  readonly pairings: readonly Pairing[];
  readonly borrowings: readonly Borrowing[];
}

/** The work that has begun. */
export interface Past {
  /** By the title of each path: the requests that have stood for it. */
  readonly samples: ReadonlyMap<string, readonly Write[]>;
  /** The same for the paths that have had their best cases, and are due for the others. */
  readonly unfinished: ReadonlyMap<string, Write>;
  /** The keys of pairings. */
  readonly pairings: ReadonlySet<string>;
  /** By the key of each borrowing: whether both requests have met. */
  readonly borrowings: ReadonlyMap<string, boolean>;
  isUntested(title: string): boolean;
  /** Whether its test has not made this request again. */
  isLost(exchange: Exchange): boolean;
}

const NO_PAST: Past = {
  samples: new Map(),
  unfinished: new Map(),
  pairings: new Set(),
  borrowings: new Map(),
  isUntested: () => false,
  isLost: () => false,
};

const keyOf = ({ owner, other }: CrossTestPair): string => `${owner.title}\n${other.title}`;

const turned = ({ owner, other }: CrossTestPair): CrossTestPair => ({ owner: other, other: owner });

/** The numbers of pairs with entries of other tests: all, those that have met no common row, and those without a try. */
export function countCrossTestPairs({ crossTestPairs }: Plan, borrowings: Past['borrowings']) {
  const outcomes = crossTestPairs.map(
    (crossTestPair) => borrowings.get(keyOf(turned(crossTestPair))) ?? borrowings.get(keyOf(crossTestPair)),
  );
  const count = (wanted: boolean | undefined): number => outcomes.filter((one) => one === wanted).length;
  return { all: crossTestPairs.length, apart: count(false), untried: count(undefined) };
}

/** The first request of a path that no job has tried. Undefined where the path has its verdict, or has had its tries. */
function nextSampleOf(path: Path, past: Past): Write | undefined {
  const begun = past.unfinished.get(path.title);
  if (begun !== undefined && !past.isUntested(path.title)) return past.isLost(begun) ? undefined : begun;
  const tried = past.samples.get(path.title) ?? [];
  if (tried.length > 0 && (!past.isUntested(path.title) || tried.length >= MOST_TRIES)) return undefined;
  return [path.sample, ...path.writes].find((one) => !past.isLost(one) && tried.every(({ test }) => test !== one.test));
}

/** The work of a plan that is still to do, in the order of its paths. */
export function jobsOf(plan: Plan, past: Past = NO_PAST): readonly Job[] {
  const nothing = { hasOwnCases: false, pairings: [], borrowings: [] };
  const own = plan.paths.flatMap((path): Job | [] => {
    const sample = nextSampleOf(path, past);
    return sample ? { ...nothing, path, sample, at: sample, hasOwnCases: true } : [];
  });
  const due = new Map(own.map(({ path, sample }) => [path, sample]));
  const mayRace = (path: Path): boolean => due.has(path) || !past.isUntested(path.title);

  const ofPairings = plan.pairings
    .filter(({ key, path, at }) => !past.pairings.has(key) && mayRace(path) && !past.isLost(at))
    .map(
      (pairing): Job => ({
        ...nothing,
        path: pairing.path,
        sample: pairing.sample,
        at: pairing.at,
        pairings: [pairing],
      }),
    );

  function jobOf(crossTestPair: CrossTestPair, room: number): Job | [] {
    const { owner, other } = crossTestPair;
    const key = keyOf(crossTestPair);
    const sample = due.get(owner) ?? past.samples.get(owner.title)?.at(-1) ?? owner.sample;
    if (room <= 0 || past.borrowings.has(key) || past.isLost(sample)) return [];
    return { ...nothing, path: owner, sample, at: sample, borrowings: [{ key, donor: other.sample, room }] };
  }
  const crossTestPairs = plan.crossTestPairs.filter(
    ({ owner, other, tries }) => tries && mayRace(owner) && mayRace(other),
  );
  const ofCrossTestPairs = groupsOf(crossTestPairs, ({ owner }) => owner.title).flatMap((all) => {
    const room =
      MOST_CROSS_TEST_PAIRS.raced - all.filter((crossTestPair) => past.borrowings.get(keyOf(crossTestPair))).length;
    return all.flatMap((crossTestPair) => jobOf(crossTestPair, room));
  });
  // These take no room from the other's own partners, since the order of the jobs would then decide on those.
  const ofTurned = crossTestPairs
    .filter(
      (crossTestPair) => crossTestPair.tries === 'both ways' && past.borrowings.get(keyOf(crossTestPair)) === false,
    )
    .flatMap((crossTestPair) => jobOf(turned(crossTestPair), Number.POSITIVE_INFINITY));

  const placeOf = ({ sample, at }: Job): string => `${sample.place} ${at.place}`;
  return groupsOf([...own, ...ofPairings, ...ofCrossTestPairs, ...ofTurned], placeOf).map((parts) => ({
    ...parts[0],
    pairings: parts.flatMap(({ pairings }) => pairings),
    borrowings: parts.flatMap(({ borrowings }) => borrowings),
  }));
}
