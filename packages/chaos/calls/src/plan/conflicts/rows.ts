import { isNamedRecord } from '../../instruments/effects/guesses.ts';
import { jsonIn } from '../../instruments/http/message.ts';
import { type Change, type ForeignKey, lastRowOf } from '../../instruments/state/stores.ts';
import { type Call, isSameTable, plainTable } from '../../instruments/trace/call.ts';
import { tableLockedBy } from '../../instruments/trace/locks.ts';
import type { Traffic } from '../endpoints.ts';
import { isDeletion } from '../model/endpoint-names.ts';
import { type Exchange, footprintIn, type Write } from '../model/exchange.ts';
import { conditionWordsOf } from '../model/footprint.ts';
import { isSameRow, type Row } from '../model/rows.ts';
import { dataChangedBy } from './access.ts';

// Whether two requests that have run on the same data deal with the same rows. `conflict.ts` has the overview.

export const idOf = ({ service, table, key }: Change): string => `${service} ${table} ${key}`;

export type ChangedRow = Change & { readonly isRecord: boolean };

export function rowsChangedBy(write: Write, traffic: Traffic): readonly ChangedRow[] {
  const tables = traffic.tablesOf(write);
  return write.changes
    .filter(({ table }) => tables.includes(table))
    .map((change) => ({ isRecord: tables.length > 1 && isNamedRecord({ subject: change.table }), ...change }));
}

/** @param links the pairs of rows by which two requests meet */
export const relevanceOf = (links: readonly (readonly ChangedRow[])[]): { isInRecords?: boolean } =>
  links.every((rows) => rows.some(({ isRecord }) => isRecord)) ? { isInRecords: true } : {};

/** A write with the rows that it has changed. */
export interface Writer {
  readonly write: Write;
  readonly rows: readonly ChangedRow[];
}

/**
 * The conflict of two writes of one sequence: both change a row, or one takes away the parent of a row that the other adds.
 * @param isOld whether a row was there before the first write. A request on a later row cannot run that early.
 */
export function rowConflictOf(
  first: Writer,
  second: Writer,
  isOld: (row: Change) => boolean,
  foreignKeys: readonly ForeignKey[],
) {
  function orphansOf(remover: Writer, maker: Writer) {
    const parents = remover.rows.filter((parent) => isOld(parent) && hasTouched(maker.write, parent));
    const children = maker.rows.filter(({ before }) => before === undefined);
    return children.flatMap((child) =>
      parents
        .filter((parent) => takesAway(remover.write, parent, child) && isChildOf(child, parent, foreignKeys))
        .map((parent) => [parent, child]),
    );
  }
  const reasons = [
    { why: 'parent and child', links: [...orphansOf(first, second), ...orphansOf(second, first)] },
    { why: 'same row', links: sameRowsIn(first.rows.filter(isOld), second.rows) },
  ] as const;
  const found = reasons
    .filter(({ links }) => links.length > 0)
    .map(({ why, links }) => ({ why, ...relevanceOf(links) }));
  return found.find(({ isInRecords }) => !isInRecords) ?? found[0];
}

/** Each row of `later` that `earlier` has too, as a pair of both changes. */
export function sameRowsIn(earlier: readonly ChangedRow[], later: readonly ChangedRow[]) {
  const byId = new Map(earlier.map((row) => [idOf(row), row]));
  return later.flatMap((row) => {
    const own = byId.get(idOf(row));
    return own === undefined ? [] : [[own, row] as const];
  });
}

export const hasTouched = ({ touches }: Exchange, { table }: Change): boolean =>
  touches.some((one) => isSameTable(one, table));

/** It deletes the parent, marks it as deleted, or changes it together with its children. */
const takesAway = (remover: Exchange, parent: Change, child: Change): boolean =>
  parent.after === undefined ||
  isDeletion(remover.endpoint) ||
  (remover.writes.some((table) => isSameTable(table, child.table)) &&
    !remover.changes.some(({ table, before }) => table === child.table && before === undefined));

/** By a declared foreign key, or else by the values of the parent's key. A small number also needs a column that is named after the parent. */
function isChildOf(child: Change, parent: Change, foreignKeys: readonly ForeignKey[]): boolean {
  const cells = jsonIn(lastRowOf(child)) ?? {};
  const ofParent = jsonIn(parent.before!) ?? {};
  const declared = foreignKeys.filter(({ table, target }) => table === child.table && target === parent.table);
  if (declared.length > 0) return declared.some(({ column, targetColumn }) => cells[column] === ofParent[targetColumn]);
  const parts = parent.key.split(/[(),'"]+/);
  const key = [...new Set(Object.values(ofParent).map(String))].filter(
    (value) => value !== '' && parts.includes(value),
  );
  const refers = (column: string): boolean =>
    column
      .toLowerCase()
      .split('_')
      .some((word) => word.length > 2 && parent.table.toLowerCase().includes(word.replace(/id$/, '')));
  return (
    key.length > 0 &&
    key.every((value) =>
      Object.entries(cells).some(
        ([column, cell]) => String(cell) === value && (!/^\d+$/.test(value) || refers(column)),
      ),
    )
  );
}

/** Whether two replays from one state deal with the same row. */
export function haveCommonRow(one: Exchange, other: Exchange): boolean {
  const isUsedBy = (user: Exchange, row: Row): boolean => footprintIn(user).rows.some((own) => isSameRow(own, row));
  function disturbs(writer: Exchange, reader: Exchange): boolean {
    const tables = dataChangedBy(writer).map(({ table }) => plainTable(table));
    return footprintIn(writer).written.some((row) => {
      const calls = reader.calls.filter(({ touches }) => touches.some((table) => plainTable(table) === row.table));
      const isParent = footprintIn(reader).written.some(({ parents }) => parents.some((own) => isSameRow(own, row)));
      if (!tables.includes(row.table)) return false;
      if (!row.isNew && isUsedBy(reader, row)) return calls.length > 0 || isParent;
      // The reader may count or list the rows among which this one is.
      const isInScope = row.parents.length === 0 || row.parents.some((parent) => isUsedBy(reader, parent));
      return isInScope && calls.some((call) => call.kind === 'read' && !asksForOneRow(call, reader));
    });
  }
  const isLockedBy = ({ calls }: Exchange, row: Row): boolean =>
    calls.some((call) => tableLockedBy(call) === row.table);
  return (
    disturbs(one, other) ||
    disturbs(other, one) ||
    footprintIn(one).rows.some((row) => isUsedBy(other, row) && isLockedBy(one, row) && isLockedBy(other, row))
  );
}

function asksForOneRow(call: Call, { footprint }: Exchange): boolean {
  const table = plainTable(call.touches[0]!);
  const keys = footprint?.namings.flatMap(({ row, column }) => (row.table === table ? column.toLowerCase() : [])) ?? [];
  return call.touches.length === 1 && conditionWordsOf(call).some((word) => ['id', '_id', ...keys].includes(word));
}
