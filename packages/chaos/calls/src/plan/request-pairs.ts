import { groupsOf } from '@qflow/core';
import type { Change, ForeignKey } from '../instruments/state/stores.ts';
import { hasTouched, idOf, relevanceOf, rowConflictOf, rowsChangedBy, sameRowsIn } from './conflicts/rows.ts';
import type { Traffic } from './endpoints.ts';
import type { Exchange, Write } from './model/exchange.ts';
import { isRepeat } from './model/invocation.ts';

/** Two writes may be so many writes apart. Further off, the second mostly needs a later state. */
export const FARTHEST = 40;
/** So many pairs of the same two paths are kept, in case the nearest cannot run from one checkpoint. */
const CANDIDATES = 3;
/** The cause of a refusal is looked for among so many writes before it. */
export const CAUSES = 5;

/** The names of the ways in which a request meets a copy of itself. The names of cases hold them. */
export const COPIES = {
  duplicate: 'its duplicate',
  'fresh values': 'its copy with fresh values',
  'second user': 'the same request of another user',
} as const;

export type Copy = keyof typeof COPIES;

/** Two recorded requests that are worth a race. Both are sent from the checkpoint before the first. */
export interface RequestPair {
  readonly first: Write;
  readonly second: Exchange;
  readonly why: 'same row' | 'parent and child' | 'refusal' | 'common row' | Copy;
  /** The test has been refused when it sent the first one again. */
  readonly isAtLimit?: boolean;
  /** They meet only in tables that have the name of a log or a session, beside other data. */
  readonly isInRecords?: boolean;
}

/** Where only some pairs are tested, those that meet in data come first. */
export const byRelevance = (one: Pick<RequestPair, 'isInRecords'>, other: Pick<RequestPair, 'isInRecords'>): number =>
  Number(one.isInRecords === true) - Number(other.isInRecords === true);

/** The later writes that change a row of this one, the nearest first. `isNew`: this one has added that row. */
export function followUpsIn(traffic: Traffic, first: Write) {
  const own = rowsChangedBy(first, traffic);
  return traffic.exchanges
    .slice(first.place + 1)
    .filter(traffic.isWrite)
    .slice(0, FARTHEST)
    .flatMap((second) => {
      const existing = rowsChangedBy(second, traffic).filter(({ before }) => before);
      const links = sameRowsIn(own, existing);
      return links.length === 0 || isRepeat(first.invocation, second.invocation)
        ? []
        : { first, second, isNew: links.some(([{ before }]) => !before), ...relevanceOf(links) };
    });
}

/**
 * Finds the pairs within one sequence: a recording, or one test.
 *
 * A test adds a line to a cart, and then closes that cart. Both requests change the cart's row, so they are a pair, and both are later
 * sent from the state before the first. Each result is a list of alternatives, of which the first that replays is raced.
 * @param kindOf one pair stands for all of the same two kinds
 */
export function requestPairsIn(
  traffic: Traffic,
  foreignKeys: readonly ForeignKey[],
  kindOf = ({ endpoint }: Exchange) => endpoint,
): readonly (readonly RequestPair[])[] {
  const writes = traffic.exchanges.filter(traffic.isWrite);
  const writers = writes.map((write) => ({ write, rows: rowsChangedBy(write, traffic) }));
  const found: RequestPair[] = [];
  for (const [at, first] of writers.entries()) {
    const added = new Set<string>();
    const isOld = (row: Change): boolean => row.before !== undefined && !added.has(idOf(row));
    let previous = first;
    for (const second of writers.slice(at + 1, at + 1 + FARTHEST)) {
      for (const row of previous.rows) if (row.before === undefined) added.add(idOf(row));
      previous = second;
      const conflict = rowConflictOf(first, second, isOld, foreignKeys);
      if (conflict && !isRepeat(first.write.invocation, second.write.invocation))
        found.push({ first: first.write, second: second.write, ...conflict });
    }
  }
  const groups = groupsOf(found, ({ first, second }) => [first, second].map(kindOf).sort().join('\n'));
  const distanceOf = ({ first, second, why }: RequestPair): number =>
    second.place - first.place + (why === 'same row' ? traffic.exchanges.length : 0);
  const nearest = groups.map((group) =>
    group.sort((one, other) => byRelevance(one, other) || distanceOf(one) - distanceOf(other)).slice(0, CANDIDATES),
  );
  return [...nearest, ...refusalsIn(traffic, writes, kindOf)];
}

/** A refusal states a rule. Its cause is the latest write before which the refused request succeeds. */
function refusalsIn(
  traffic: Traffic,
  writes: readonly Write[],
  kindOf: (exchange: Exchange) => string,
): readonly (readonly RequestPair[])[] {
  const groups = new Map<string, readonly RequestPair[]>();
  for (const second of traffic.exchanges) {
    const { response, place, endpoint } = second;
    if (traffic.endpointOf(second) === undefined || typeof response === 'string' || response.status >= 500) continue;
    if (response.status < 400 && (!response.reportsError || second.changes.length > 0)) continue;
    const causes = writes
      .filter((first) => first.place < place && first.changes.some((row) => hasTouched(second, row)))
      .slice(-CAUSES)
      .reverse();
    const key = `${endpoint} ${response.status} ${causes[0] && kindOf(causes[0])}`;
    if (causes.length > 0 && !groups.has(key))
      groups.set(
        key,
        causes.map((first) => ({ first, second, why: 'refusal' })),
      );
  }
  return [...groups.values()];
}
