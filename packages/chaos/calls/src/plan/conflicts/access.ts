import { traitsOf } from '@qflow/protocols';
import { uniq } from 'es-toolkit';
import type { Change, ForeignKey } from '../../instruments/state/stores.ts';
import { type Call, isSameTable, plainTable } from '../../instruments/trace/call.ts';
import { lockOrdersIn, tableLockedBy, transactionsIn } from '../../instruments/trace/locks.ts';
import type { Statement } from '../../instruments/trace/statement.ts';
import { changedCells } from '../effects.ts';
import { isDeletion } from '../model/endpoint-names.ts';
import type { Exchange } from '../model/exchange.ts';

// The input of the rule for conflicts, from what is known about an entry. Where less is known, the access assumes more.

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

/** Without the order of the calls, any of them may be a check. */
function accessOfTables(calls: Access['calls']): Access {
  const touched = uniq(calls.flatMap(({ touches }) => touches));
  const written = uniq(calls.flatMap(({ writes }) => writes));
  return {
    calls,
    touched,
    read: touched,
    checked: touched,
    added: written,
    removed: [],
    changed: [],
    written,
    needed: [],
    changedColumns: [],
    countedColumns: [],
    rewrittenColumns: [],
    locks: [],
  };
}

/** The distinct statements of a request that has not been replayed. An update may mark a row as deleted. */
export function accessOfStatements(statements: readonly Statement[], endpoint: string): Access {
  const tablesOf = (...verbs: readonly Statement['verb'][]) =>
    uniq(statements.flatMap(({ verb, writes }) => (verbs.includes(verb) ? writes.map(plainTable) : [])));
  const changed = tablesOf('changes', 'removes');
  const mayMarkAsDeleted = isDeletion(endpoint) || changed.length > 1;
  const calls = statements.map(({ touches, writes, verb }) => ({
    touches: touches.map(plainTable),
    writes: verb === undefined ? [] : writes.map(plainTable),
  }));
  return { ...accessOfTables(calls), changed, removed: mayMarkAsDeleted ? changed : tablesOf('removes') };
}

/**
 * The calls of a written operation. A write may cascade to the tables that refer to its own. A store without tables counts as one
 * table, and a stored function may read all of its store.
 */
export function accessOfCalls(calls: readonly Call[], foreignKeys: readonly ForeignKey[]): Access {
  const childrenOf = (table: string) => foreignKeys.flatMap((key) => (isSameTable(key.target, table) ? key.table : []));
  return accessOfTables(
    calls.map(({ dependency, protocol, kind, touches, writes, mayWrite, isBlocking }) => {
      const { hasTransactions, isBroker } = traitsOf(protocol);
      const wholeStore = `all of ${dependency}`;
      const written = writes.length === 0 ? [] : [wholeStore, ...writes, ...writes.flatMap(childrenOf)];
      const namesTables = hasTransactions && !((mayWrite || isBlocking) && touches.length === 0);
      const seen = namesTables ? touches : [wholeStore];
      const isPublish = isBroker && kind === 'write';
      return { touches: isPublish ? [] : seen.map(plainTable), writes: written.map(plainTable) };
    }),
  );
}

/** The changes of an entry without caches and queues. A row in which only times change counts only where a write has no other. */
export function dataChangedBy({ changes, isRead }: Exchange): readonly Change[] {
  const stored = changes.filter(({ expires, isOfQueueLibrary }) => !expires && !isOfQueueLibrary);
  const isStamp = (change: Change): boolean =>
    change.before !== undefined &&
    change.after !== undefined &&
    changedCells(change).every(({ holdsTime }) => holdsTime);
  return !isRead && stored.every(isStamp) ? stored : stored.filter((change) => !isStamp(change));
}

/** A replay shows the order of the calls, the locks and the changed columns. */
export function accessOfReplay(exchange: Exchange): Access {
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
