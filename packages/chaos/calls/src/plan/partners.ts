import { groupsOf, isNonEmpty, type NonEmpty } from '@qflow/core';
import { type CrossTestPair, crossTestPairsIn } from './cross-test-pairs.ts';
import type { Filter } from './filter.ts';
import type { Exchange, Write } from './model/exchange.ts';
import type { Observed } from './observed.ts';
import { isWeak, type Path } from './paths.ts';
import { type RequestPair, requestPairsIn } from './request-pairs.ts';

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
  readonly alternatives: NonEmpty<RequestPair>;
}

export interface Partners {
  readonly pairings: readonly Pairing[];
  /** Those of each owner are in the order in which they are tried. */
  readonly crossTestPairs: readonly CrossTestPair[];
}

const pairKey = (kinds: readonly string[]): string => kinds.toSorted().join('\n');

/** @param due the paths that get their own cases, in their order */
export function partnersIn(observed: Observed, due: readonly Path[], filter: Filter): Partners {
  const { paths, sequences, foreignKeys, traffic } = observed;
  const kindOf = (one: Exchange): string => `${one.endpoint} ${paths.of(one)?.id}`;
  const keyOf = ({ first, second }: RequestPair): string => pairKey([kindOf(first), kindOf(second)]);
  const found = sequences
    .flatMap((sequence) => requestPairsIn(sequence, foreignKeys, kindOf))
    .flatMap((candidates) => {
      const [nearest] = candidates;
      const all = candidates.filter(({ first, second }) => ![first, second].some(paths.isSkipped));
      return nearest && isNonEmpty(all) ? { nearest, all } : [];
    });

  if (traffic.exchanges.every(({ test }) => test === undefined)) {
    // Any path can replay a recorded pair. The later one does, when the controls of both are known.
    const pairings = found.flatMap(({ nearest, all }): Pairing | [] => {
      const both = [nearest.first, nearest.second].map(paths.nearestTo);
      const path = due.findLast((one) => both.includes(one));
      return path ? { key: keyOf(nearest), path, sample: path.sample, at: path.sample, alternatives: all } : [];
    });
    return { pairings, crossTestPairs: [] };
  }

  const all = found.flatMap(({ all: [best, ...others] }): Pairing | [] => {
    const { first, second } = best;
    // A refusal races with the write that has caused it.
    const sample = paths.of(second) ? (second as Write) : first;
    const path = paths.of(sample);
    const pathOfFirst = paths.of(first);
    if (path === undefined || pathOfFirst === undefined || isWeak(pathOfFirst)) return [];
    const atSameRequest = others.filter((one) => one.second === second);
    return { key: keyOf(best), path, sample, at: second, alternatives: [best, ...atSameRequest] };
  });
  const pairings = nearestOfEach(observed, filter.only ? all.filter(({ path }) => due.includes(path)) : all);
  const keys = new Set(pairings.map(({ key }) => key));
  const haveMet = (one: Exchange, other: Exchange): boolean => keys.has(pairKey([kindOf(one), kindOf(other)]));
  const isWanted = (owner: Path, others: readonly Exchange[]): boolean =>
    filter.owns(owner.title, owner.endpoint.name) && others.some((one) => filter.wants(one.endpoint));
  return {
    pairings: [
      ...pairings.filter(({ path, alternatives: [one] }) => isWanted(path, [one.first, one.second])),
      ...limitsIn(observed, due, filter),
    ],
    crossTestPairs: crossTestPairsIn(observed, haveMet, filter.only !== undefined).filter(({ owner, other }) =>
      isWanted(owner, [owner.sample, other.sample]),
    ),
  };
}

/** The last request that a test gets accepted races its copies in its own pause, since a later pause has a later memory. */
function limitsIn({ limits = [], paths }: Observed, due: readonly Path[], { only }: Filter): readonly Pairing[] {
  return due.flatMap((path): Pairing | [] => {
    const last = limits.find((one): one is Write => paths.of(one) === path);
    // The case of `--case` may come from a run in which another test stood for the path.
    if (last === undefined || (last === path.sample && only === undefined)) return [];
    const requestPair = { first: last, second: last, why: 'duplicate', isAtLimit: true } as const;
    return { key: `limit ${path.title}`, path, sample: last, at: last, alternatives: [requestPair] };
  });
}

/** One test for each pair. A test that stands for the path anyway spares a second set of references. */
function nearestOfEach({ traffic }: Observed, all: readonly Pairing[]): readonly Pairing[] {
  const isApart = ({ path, at }: Pairing): number => Number(at !== path.sample);
  const ranks = new Map(traffic.exchanges.map((one, rank) => [one, rank]));
  const ranked = all.toSorted(
    (one, other) => isApart(one) - isApart(other) || ranks.get(one.at)! - ranks.get(other.at)!,
  );
  return groupsOf(ranked, ({ key }) => key).map(([first]) => first);
}
