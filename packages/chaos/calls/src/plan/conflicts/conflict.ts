import { groupsOf } from '@qflow/core';
import { partition, uniq } from 'es-toolkit';
import type { Change } from '../../instruments/state/stores.ts';
import { type Call, plainTable } from '../../instruments/trace/call.ts';
import { isCrossedAt, lockOrdersIn, tableLockedBy, transactionsIn } from '../../instruments/trace/locks.ts';
import { changedCells } from '../effects.ts';
import type { Exchange } from '../model/exchange.ts';

// Conflicts by tables and columns, for two requests of different tests. `tables.ts` has the overview.

/** The ways in which two entries may hurt each other. The first four have a known bug behind them, and are tried first. */
const REASONS = ['stale save', 'lock order', 'removal', 'check', 'same table', 'read'] as const;
const LIKELY = 4;
const COUNT_WEIGHT = 100;

export interface Conflict {
  readonly reason: (typeof REASONS)[number];
  /** Of two partners with one reason, that with more can do more harm. */
  readonly weight: number;
  /** The first entry saves a row as it has read it, and so may undo the second. */
  readonly undoes?: boolean;
}

/** The tables and columns that one entry reads and writes. */
export interface Access {
  readonly calls: readonly { readonly touches: readonly string[]; readonly writes: readonly string[] }[];
  readonly touched: readonly string[];
  readonly read: readonly string[];
  /** Read without a lock, before a write. */
  readonly checked: readonly string[];
  readonly added: readonly string[];
  readonly removed: readonly string[];
  readonly changed: readonly string[];
  readonly written: readonly string[];
  /** These tables hold the parents of its rows. */
  readonly needed: readonly string[];
  /** As `table.column`. */
  readonly changedColumns: readonly string[];
  /** It moves these by one. */
  readonly countedColumns: readonly string[];
  /** It writes these with the values that it has read without a lock. */
  readonly rewrittenColumns: readonly string[];
  readonly locks: ReturnType<typeof lockOrdersIn>;
}

const common = (some: readonly string[], others: readonly string[]) =>
  some.filter((one) => others.includes(one)).length;

/** The changes of an entry without caches and queues. A row in which only times change counts only where a write has no other. */
export function dataChangedBy({ changes, isRead }: Exchange): readonly Change[] {
  const stored = changes.filter(({ expires, isOfQueueLibrary }) => !expires && !isOfQueueLibrary);
  const isStamp = (change: Change): boolean =>
    change.before !== undefined &&
    change.after !== undefined &&
    changedCells(change).every(({ holdsTime }) => holdsTime);
  return !isRead && stored.every(isStamp) ? stored : stored.filter((change) => !isStamp(change));
}

export function accessOf(exchange: Exchange): Access {
  const { calls: all, touches, footprint } = exchange;
  const calls = all.filter(({ isOfJob, kind }) => !isOfJob && (kind === 'read' || kind === 'write'));
  const changes = dataChangedBy(exchange);
  const tablesOf = (some: typeof changes) => uniq(some.map(({ table }) => plainTable(table)));
  const cells = changes.flatMap((change) =>
    changedCells(change).map(({ column, step }) => ({
      name: `${plainTable(change.table)}.${column.toLowerCase()}`,
      step,
    })),
  );
  const changedColumns = uniq(cells.map(({ name }) => name));

  const underLock = transactionsIn(all).flatMap((one) =>
    one.filter((_, at) => one.slice(0, at + 1).some(tableLockedBy)),
  );
  const isFreeRead = (call: Call): boolean => call.kind === 'read' && !underLock.includes(call);
  const lastWrite = calls.findLastIndex(({ kind }) => kind === 'write');
  const rewritten = calls.flatMap((call, place) => {
    const table = tableLockedBy(call);
    const read = calls
      .slice(0, place)
      .findLast((one) => one.kind === 'read' && plainTable(one.touches[0] ?? '') === table);
    const isOfData = table !== undefined && tablesOf(changes).includes(table);
    return isOfData && read && isFreeRead(read) ? assignedBy(call).map((column) => `${table}.${column}`) : [];
  });
  return {
    calls: calls.map((call) => ({
      touches: call.touches.map(plainTable),
      writes: call.writes.map(plainTable).filter((table) => tablesOf(changes).includes(table)),
    })),
    touched: touches.map(plainTable),
    read: uniq(calls.flatMap((call) => (call.kind === 'read' ? call.touches.map(plainTable) : []))),
    checked: uniq(
      calls.flatMap((call, at) => (at < lastWrite && isFreeRead(call) ? call.touches.map(plainTable) : [])),
    ),
    added: tablesOf(changes.filter(({ before }) => before === undefined)),
    removed: tablesOf(changes.filter(({ after }) => after === undefined)),
    changed: tablesOf(changes.filter(({ before }) => before !== undefined)),
    written: tablesOf(changes),
    needed: uniq(footprint?.written.flatMap(({ parents }) => parents.map(({ table }) => table)) ?? []),
    changedColumns,
    countedColumns: uniq(cells.flatMap(({ name, step }) => (Math.abs(step) === 1 ? name : []))),
    rewrittenColumns: uniq(rewritten).filter((column) => !changedColumns.includes(column)),
    locks: lockOrdersIn(all),
  };
}

/** The columns to which an UPDATE gives a value of the application. */
const assignedBy = ({ shape }: Call): readonly string[] =>
  /^update .*? set (.*?)(?: where |$)/.exec(shape)?.[1]?.match(/\w+(?= = \?)/g) ?? [];

/** The number of the other's columns that a save would set back. A lost count outweighs them all, since nobody enters it again. */
const harmOfSave = ({ rewrittenColumns }: Access, other: Access): number =>
  common(rewrittenColumns, other.changedColumns) + COUNT_WEIGHT * common(rewrittenColumns, other.countedColumns);

/**
 * Undefined where every interleaving of the two has to end as some order does. One call that reads what the other entry writes comes
 * either before that write or after it, so a conflict takes two.
 */
export function conflictOf(one: Access, other: Access): Conflict | undefined {
  const ofBoth = (count: (first: Access, second: Access) => number): number =>
    Math.max(count(one, other), count(other, one));
  const harm = harmOfSave(one, other);
  const harmByOther = harmOfSave(other, one);
  // Where each may undo the other, a finding has two causes.
  if (harm + harmByOther > 0)
    return { reason: 'stale save', weight: harm > 0 && harmByOther > 0 ? 0 : harm + harmByOther, undoes: harm > 0 };
  if (one.locks.some((order) => order.some((_, place) => isCrossedAt(order, place, other.locks))))
    return { reason: 'lock order', weight: 0 };

  const weights = {
    removal: ofBoth(({ removed, touched }, second) =>
      common(removed, [...second.touched, ...second.needed]) > 0
        ? 1 + common(removed, second.needed) + common(second.added, touched)
        : 0,
    ),
    check: ofBoth(({ checked, written }, second) =>
      Math.min(common(checked, second.written), common(written, second.touched)),
    ),
    'same table': common(one.changed, other.changed),
    read: ofBoth(
      ({ calls }, { written, read }) =>
        calls.filter(({ touches, writes }) => common(touches, written) + common(writes, read) > 0).length - 1,
    ),
  };
  const reason = (['removal', 'check', 'same table', 'read'] as const).find((own) => weights[own] > 0);
  return reason && { reason, weight: weights[reason] };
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
  const firsts = groupsOf(likely, endpointOf).map(([first]) => first!);
  const rest = likely.filter((one) => !firsts.includes(one));
  return [...inTurns(firsts, ({ conflict }) => conflict.reason), ...inTurns([...rest, ...others], endpointOf)];
}
