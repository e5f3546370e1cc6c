import { groupsOf } from '@qflow/core';
import { isIdColumn } from '../../instruments/effects/facts.ts';
import type { Change } from '../../instruments/state/stores.ts';
import { type Call, plainTable } from '../../instruments/trace/call.ts';
import { cellsOf, distinctRows, type Found, isSameRow, type Row, type Rows } from './rows.ts';
import { type Routed, type Value, valuesIn } from './values.ts';

const MOST_ROWS = 40;
const LONGEST_ID = 200;
/** Many tables have a row with such an id, and an amount may equal it by chance. */
const SMALL_NUMBER = /^\d{1,4}$/;

/** A value of an invocation, with the row that it names. */
export interface Naming extends Found {
  readonly value: Value;
}

/** A row that an invocation adds, changes or removes. `cells` are the old ones, unless the row is new. */
export interface WrittenRow extends Row {
  readonly isNew: boolean;
  readonly parents: readonly Row[];
}

/** The rows that one invocation deals with. A statement shows no arguments, so they follow from its values and its changes. */
export interface Footprint {
  readonly namings: readonly Naming[];
  readonly written: readonly WrittenRow[];
  /** All that were there before it: first those that it writes, then those that it names, and then their parents. */
  readonly rows: readonly Row[];
}

export function footprintOf(sent: Routed, calls: readonly Call[], changes: readonly Change[], all: Rows): Footprint {
  const written = groupsOf(changes, ({ table }) => table)
    .flatMap((same, _, { length }) => same.slice(0, Math.ceil(MOST_ROWS / length)))
    .map(({ table, key, before, after }): WrittenRow => {
      const row = { table: plainTable(table), key, cells: cellsOf(before ?? after) };
      const referring = [before, after].flatMap((json) => (json ? { ...row, cells: cellsOf(json) } : []));
      const parents = referring.flatMap((one) => all.parentsOf(one)).map((one) => one.row);
      return { ...row, isNew: before === undefined, parents: parents.filter((one) => !isSameRow(one, row)) };
    });
  const conditions = conditionsIn(calls);
  const amounts = amountsIn(changes);
  const namings = valuesIn(sent).flatMap((value): Naming | [] => {
    if (value.text === '' || value.text.length > LONGEST_ID) return [];
    const scoreOf = ({ row }: Found): number =>
      2 * likenessOf(value, row.table) + Number(written.some((one) => isSameRow(one, row)));
    const [best] = [
      ...lookedUpBy(value.text, conditions, all),
      ...changes.flatMap((change) => referredBy(value.text, change, all)),
    ].sort((one, other) => scoreOf(other) - scoreOf(one));
    const mayBeAmount = value.part === 'field' && SMALL_NUMBER.test(value.text) && amounts.has(Number(value.text));
    const isId = best && (!mayBeAmount || /^pk$/.test(value.name) || isIdColumn(value.name) || scoreOf(best) > 1);
    return isId ? { ...best, value } : [];
  });

  const rows = [
    ...distinctRows([
      ...written.filter(({ isNew }) => !isNew),
      ...namings.map(({ row }) => row),
      ...written.flatMap(({ parents }) => parents),
    ]),
  ];
  for (const row of rows)
    for (const { row: parent } of all.parentsOf(row))
      if (rows.length < 2 * MOST_ROWS && !rows.some((one) => isSameRow(one, parent))) rows.push(parent);
  return { namings, written, rows };
}

/** The words in the conditions of a call. Those of SQL follow its WHERE. */
export function conditionWordsOf({ shape }: Pick<Call, 'shape'>): readonly string[] {
  const isSql = /^(select|insert|update|delete|with)\b.* (from|into|set) |^(insert into|delete from) /.test(shape);
  const text = isSql ? (/ where (.*?)(?: order by | returning |$)/.exec(shape)?.[1] ?? '') : shape;
  return text.toLowerCase().match(/[\w$]+/g) ?? [];
}

/** By table, in the order of the calls. */
function conditionsIn(calls: readonly Call[]): ReadonlyMap<string, ReadonlySet<string>> {
  const uses = calls.flatMap((call) => call.touches.map((table) => ({ table: plainTable(table), call })));
  return new Map(
    groupsOf(uses, ({ table }) => table).map((same) => [
      same[0].table,
      new Set(same.flatMap(({ call }) => conditionWordsOf(call))),
    ]),
  );
}

/** The rows that a condition may have found by this text. A foreign key names the parent, also where that has no child yet. */
function lookedUpBy(text: string, conditions: ReturnType<typeof conditionsIn>, all: Rows): readonly Found[] {
  const ofTables = [...conditions].map(([table, words]) => {
    const isAsked = (column: string): boolean => words.has(column.toLowerCase());
    const references = all.referencesIn(table).filter(isAsked);
    const cells = all.holding(table, text).filter(({ column }) => isAsked(column) && !references.includes(column));
    return {
      own: groupsOf(cells, ({ column }) => column).flatMap((same) => (same.length === 1 ? same : [])),
      parents: all.parentsOf({ table, cells: Object.fromEntries(references.map((column) => [column, text])) }),
    };
  });
  return [...ofTables.flatMap(({ own }) => own), ...ofTables.flatMap(({ parents }) => parents)];
}

function referredBy(text: string, { table, after }: Change, all: Rows): readonly Found[] {
  if (!after?.includes(text)) return [];
  const cells = Object.entries(cellsOf(after)).filter(([, cell]) => cell === text);
  return all.parentsOf({ table: plainTable(table), cells: Object.fromEntries(cells) });
}

/** The numbers that these changes store outside of ids, and the steps by which they move them. */
const amountsIn = (changes: readonly Change[]): ReadonlySet<number> =>
  new Set(
    changes.flatMap(({ before, after }) => {
      const old = cellsOf(before);
      return Object.entries(cellsOf(after))
        .filter(([column, cell]) => !isIdColumn(column) && cell !== old[column])
        .flatMap(([column, cell]) => [Number(cell), Math.abs(Number(cell) - Number(old[column]))]);
    }),
  );

const stemOf = (word: string): string => word.replace(/(ies|y|e?s|e)$/, '');

/** Where several tables have a row with a value, its name decides: 2 for `card_id` and `shop_cards`, and 1 for `card_logs`. */
function likenessOf({ name, after = '' }: Value, table: string): number {
  const words =
    `${name} ${after}`
      .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
      .toLowerCase()
      .match(/[a-z]{3,}/g) ?? [];
  const stems = words.map(stemOf).filter(({ length }) => length > 2);
  return Math.max(0, ...stems.map((stem) => Number(table.includes(stem)) + Number(stemOf(table).endsWith(stem))));
}
