import type { ForeignKey } from '../../instruments/state/stores.ts';
import { type Call, isAmong, isSameTable } from '../../instruments/trace/call.ts';
import { meets } from '../../instruments/trace/timers.ts';
import { isDeletion } from '../model/endpoint-names.ts';

// This folder decides which two requests conflict, and so are worth a race. The answer gets more exact as more is known about them.
//
// Take "close a cart" and "add a line to a cart":
// 1. Their statements show that each writes a table that the other uses. This file needs no more, and so chooses what to replay.
// 2. Their replays show that one changes `carts.state`, which the other reads before it writes. `columns.ts` ranks such conflicts.
// 3. Run on the same data, they prove to deal with the same cart, or not. `rows.ts` tells that.

/** The tables in the statements of one request. */
export interface TableUse {
  readonly touches: readonly string[];
  /** The tables that get new rows, and the services that get a message. */
  readonly adds: readonly string[];
  /** The tables whose existing rows the request changes or removes. */
  readonly changes: readonly string[];
  readonly removes: readonly string[];
}

interface Request {
  readonly endpoint: string;
  readonly statements: TableUse;
}

const overlap = (some: readonly string[], others: readonly string[]): boolean =>
  some.some((table) => isAmong(table, others));

export const writesTableOf = (writer: TableUse, reader: TableUse): boolean =>
  overlap([...writer.adds, ...writer.changes], reader.touches);

/** For requests of different tests: each writes a table that the other uses, or one removes rows there. */
export const mayConflictAcrossTests = ({ statements: one }: Request, { statements: other }: Request): boolean =>
  (writesTableOf(one, other) && writesTableOf(other, one)) ||
  overlap(one.removes, other.touches) ||
  overlap(other.removes, one.touches);

/** For requests of one test: both may change one row, or one may take away a row that the other needs. */
export function mayConflictInTest(one: Request, other: Request): boolean {
  function takesAway({ statements, endpoint }: Request, user: Request): boolean {
    const mayMarkAsDeleted = isDeletion(endpoint) || statements.changes.length > 1;
    return overlap(mayMarkAsDeleted ? statements.changes : statements.removes, user.statements.touches);
  }
  return overlap(one.statements.changes, other.statements.changes) || takesAway(one, other) || takesAway(other, one);
}

/** For written operations: one touches a table that the other writes, or a table that refers to such a one. */
export function mayConflictByCalls(
  own: readonly Call[],
  other: readonly Call[],
  foreignKeys: readonly ForeignKey[],
): boolean {
  const childrenOf = (table: string) => foreignKeys.flatMap((key) => (isSameTable(key.target, table) ? key.table : []));
  const withChildren = (call: Call): Call => ({
    ...call,
    writes: [...call.writes, ...call.writes.flatMap(childrenOf)],
  });
  const others = other.map(withChildren);
  return others.some(({ mayWrite }) => mayWrite) || own.some((call) => meets(withChildren(call), others));
}
