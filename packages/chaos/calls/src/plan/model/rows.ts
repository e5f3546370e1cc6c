import { groupsOf } from '@qflow/core';
import { getOrInsert } from '../../instruments/get-or-insert.ts';
import { jsonIn } from '../../instruments/http/message.ts';
import type { ForeignKey, Table } from '../../instruments/state/stores.ts';
import { plainTable } from '../../instruments/trace/call.ts';

/** Without a declared foreign key, only an id of this length is taken to refer to a row. */
const LONG_ID = /[\da-z][\w-]{15,}/gi;

/** The texts and numbers of a row, as texts. */
export type Cells = Readonly<Record<string, string>>;

export interface Row {
  /** In lower case, and without its schema. */
  readonly table: string;
  readonly key: string;
  readonly cells: Cells;
}

/** A row, with the column by which a value has found it. */
export interface Found {
  readonly row: Row;
  readonly column: string;
}

export const cellsOf = (json: string | undefined): Cells =>
  Object.fromEntries(
    Object.entries(jsonIn(json ?? '') ?? {}).flatMap(([column, cell]) =>
      typeof cell === 'string' || typeof cell === 'number' ? [[column, String(cell)]] : [],
    ),
  );

export const isSameRow = (one: Pick<Row, 'table' | 'key'>, other: Pick<Row, 'table' | 'key'>): boolean =>
  one.table === other.table && one.key === other.key;

export const distinctRows = (rows: readonly Row[]): readonly Row[] =>
  rows.filter((row, place) => rows.findIndex((other) => isSameRow(row, other)) === place);

/** The rows of all databases at one moment. */
export class Rows {
  readonly #tables: ReadonlyMap<string, Table['rows']>;
  readonly #foreignKeys: readonly ForeignKey[];
  readonly #parsed = new Map<string, Row>();
  readonly #found = new Map<string, readonly Found[]>();
  #byLongId: ReadonlyMap<string, Row> | undefined;

  constructor(tables: readonly Table[], foreignKeys: readonly ForeignKey[]) {
    this.#tables = new Map(
      groupsOf(tables, ({ name }) => plainTable(name)).map((same) => [
        plainTable(same[0].name),
        same.flatMap(({ rows }) => rows),
      ]),
    );
    this.#foreignKeys = foreignKeys.map((key) => ({
      ...key,
      table: plainTable(key.table),
      target: plainTable(key.target),
    }));
  }

  get tables(): readonly string[] {
    return [...this.#tables.keys()];
  }

  /** The newest first. */
  latestIn(table: string, most: number): readonly Row[] {
    return (this.#tables.get(table) ?? [])
      .slice(-most)
      .map(([key, json]) => this.#rowOf(table, key, json))
      .reverse();
  }

  /** Each cell of a table that has this text. Addresses are often stored in lower case. */
  holding(table: string, text: string): readonly Found[] {
    const id = `${table} ${text}`;
    return getOrInsert(this.#found, id, () => this.#search(table, text));
  }

  #search(table: string, text: string): readonly Found[] {
    const spellings = [...new Set([text, text.toLowerCase()])];
    const inJson = spellings.map((one) => JSON.stringify(one).slice(1, -1));
    return (this.#tables.get(table) ?? [])
      .filter(([, json]) => inJson.some((one) => json.includes(one)))
      .flatMap(([key, json]) => {
        const row = this.#rowOf(table, key, json);
        return Object.entries(row.cells).flatMap(([column, cell]) => (spellings.includes(cell) ? { row, column } : []));
      });
  }

  /** The rows that refer to this one by a declared foreign key. */
  childrenOf({ table, cells }: Row): readonly Found[] {
    return this.#foreignKeys
      .filter((key) => key.target === table && key.targetColumn in cells)
      .flatMap((key) => this.holding(key.table, cells[key.targetColumn]!).filter((one) => one.column === key.column));
  }

  /** The booleans of a row, which its `cells` leave out. */
  flagsOf({ table, key }: Row): Cells {
    const [, json = ''] = this.#tables.get(table)?.find(([own]) => own === key) ?? [];
    const flags = Object.entries(jsonIn(json) ?? {}).filter(([, cell]) => typeof cell === 'boolean');
    return Object.fromEntries(flags.map(([column, cell]) => [column, String(cell)]));
  }

  /** The columns of a table that have a declared foreign key. */
  referencesIn(table: string): readonly string[] {
    return this.#foreignKeys.flatMap((key) => (key.table === table ? key.column : []));
  }

  /** The rows to which these cells refer: by declared foreign keys, or else by long ids. */
  parentsOf({ table, cells }: Pick<Row, 'table' | 'cells'>): readonly Found[] {
    if (this.#foreignKeys.length > 0)
      return this.#foreignKeys
        .filter((key) => key.table === table && key.column in cells)
        .flatMap((key) =>
          this.holding(key.target, cells[key.column]!).filter((one) => one.column === key.targetColumn),
        );
    return Object.values(cells).flatMap((text) => {
      const row = text.match(LONG_ID)?.[0] === text ? this.#withLongId(text) : undefined;
      const column = Object.keys(row?.cells ?? {}).find((one) => row!.cells[one] === text);
      return row && column && row.cells !== cells ? { row, column } : [];
    });
  }

  /** Of several rows with one id in their keys, that with the shortest key owns it. */
  #withLongId(id: string): Row | undefined {
    this.#byLongId ??= new Map(
      [...this.#tables]
        .flatMap(([table, rows]) => rows.map(([key, json]) => ({ table, key, json })))
        .sort((one, other) => other.key.length - one.key.length)
        .flatMap(({ table, key, json }) =>
          (key.match(LONG_ID) ?? []).map((one) => [one, this.#rowOf(table, key, json)]),
        ),
    );
    return this.#byLongId.get(id);
  }

  #rowOf(table: string, key: string, json: string): Row {
    const id = `${table} ${key}`;
    return getOrInsert(this.#parsed, id, () => ({ table, key, cells: cellsOf(json) }));
  }
}
