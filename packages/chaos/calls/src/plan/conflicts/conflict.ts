import { groupsOf } from '@qflow/core';
import { partition } from 'es-toolkit';
import { isCrossedAt } from '../../instruments/trace/locks.ts';
import type { Access } from './access.ts';

// The rule that decides which two entries conflict, and so are worth a race.
//
// Take "close a cart" and "add a line to a cart". The first reads `lines` and writes `carts`, and the second does the opposite. Each
// checks what the other writes, so they conflict, for the reason `check`.
//
// The rule is asked twice. Their statements in the tests are enough to choose them for a replay. The replays then show locks and
// columns, which give the reason that ranks the pair. `access.ts` makes both inputs, and `rows.ts` tells whether it is the same cart.

/** The ways in which two entries may hurt each other. The first four have a known bug behind them, and are tried first. */
export const REASONS = ['stale save', 'lock order', 'removal', 'check', 'same table', 'read', 'single read'] as const;
type Reason = (typeof REASONS)[number];

/**
 * A single read of what the other entry writes comes either before that write or after it, so the stores end as some order does. Only
 * the memory of a server can suffer. Written operations are few enough to be raced for that, and the requests of tests are not.
 */
export const ACROSS_TESTS = REASONS.filter((reason) => reason !== 'single read');
/** The reasons that the changed rows of two requests in one sequence can confirm. */
export const WITHIN_TEST: readonly Reason[] = ['removal', 'same table'];

const LIKELY = 4;
const COUNT_WEIGHT = 100;

export interface Conflict {
  readonly reason: Reason;
  /** Of two partners with one reason, that with more can do more harm. */
  readonly weight: number;
  /** The first entry saves a row as it has read it, and so may undo the second. */
  readonly undoes?: boolean;
}

const common = (some: readonly string[], others: readonly string[]) =>
  some.filter((one) => others.includes(one)).length;

/** The number of the other's columns that a save would set back. A lost count outweighs them all, since nobody enters it again. */
const harmOfSave = ({ rewrittenColumns }: Access, other: Access): number =>
  common(rewrittenColumns, other.changedColumns) + COUNT_WEIGHT * common(rewrittenColumns, other.countedColumns);

/** The weight of each reason. It holds where that is above 0. */
const weights: Record<Reason, (one: Access, other: Access) => number> = {
  'stale save': harmOfSave,
  'lock order': ({ locks }, other) =>
    Number(locks.some((order) => order.some((_, place) => isCrossedAt(order, place, other.locks)))),
  removal: ({ removed, touched }, other) =>
    common(removed, [...other.touched, ...other.needed]) > 0
      ? 1 + common(removed, other.needed) + common(other.added, touched)
      : 0,
  check: ({ checked, written }, other) => Math.min(common(checked, other.written), common(written, other.touched)),
  'same table': ({ changed }, other) => common(changed, other.changed),
  read: (one, other) => countCallsThatMeet(one, other) - 1,
  'single read': countCallsThatMeet,
};

function countCallsThatMeet({ calls }: Access, { written, read }: Access): number {
  return calls.filter(({ touches, writes }) => common(touches, written) + common(writes, read) > 0).length;
}

/** The first of these reasons for which the two conflict, if any. */
export function conflictOf(one: Access, other: Access, reasons: readonly Reason[]): Conflict | undefined {
  for (const reason of reasons) {
    const [own, ofOther] = [weights[reason](one, other), weights[reason](other, one)];
    const weight = Math.max(own, ofOther);
    if (weight <= 0) continue;
    if (reason !== 'stale save') return { reason, weight };
    // Where each may undo the other, a finding has two causes.
    return { reason, weight: own > 0 && ofOther > 0 ? 0 : weight, undoes: own > 0 };
  }
  return undefined;
}

export const isLikely = ({ reason }: Conflict): boolean => REASONS.indexOf(reason) < LIKELY;

/**
 * The likely conflicts come first, and their reasons take turns. A further path of an endpoint comes after the first of every other.
 * @param all where two are equal, the earlier one stays ahead
 */
export function ranked<One extends { readonly conflict: Conflict }>(
  all: readonly One[],
  endpointOf: (one: One) => string,
): readonly One[] {
  const rankOf = ({ conflict }: One): number => REASONS.indexOf(conflict.reason);
  const inTurns = (some: readonly One[], keyOf: (one: One) => string): readonly One[] => {
    const turns = new Map(groupsOf(some, keyOf).flatMap((same) => same.map((one, turn) => [one, turn] as const)));
    return some.toSorted((one, other) => turns.get(one)! - turns.get(other)!);
  };
  const sorted = all.toSorted(
    (one, other) => rankOf(one) - rankOf(other) || other.conflict.weight - one.conflict.weight,
  );
  const [likely, others] = partition(sorted, ({ conflict }) => isLikely(conflict));
  const firsts = groupsOf(likely, endpointOf).map(([first]) => first);
  const rest = likely.filter((one) => !firsts.includes(one));
  return [...inTurns(firsts, ({ conflict }) => conflict.reason), ...inTurns([...rest, ...others], endpointOf)];
}
