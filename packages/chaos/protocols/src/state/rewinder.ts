import type { Mirror, RowChange } from './mirror.ts';

/** Writes earlier rows back to a server that the run has created. Its mirror has every row, in a form that loses nothing. */
export interface Rewinder {
  /** @throws StoreTooLarge */
  refresh(): Promise<void>;
  /**
   * Replaces each `before` by its `after`, without triggers or cascades. Generated ids never go back.
   * @param takenAtMs the calendar time of the wanted state, from which expiries count
   */
  restore(changes: readonly RowChange[], takenAtMs: number): Promise<void>;
  /** The last value of each sequence. */
  sequences?(): Promise<readonly (readonly [name: string, value: number])[]>;
  close(): Promise<void>;
}

export type OpenRewinder = (url: URL, mirror: Mirror) => Promise<Rewinder>;

export const LOCK_TIMEOUT_SECONDS = 1;

export const lockedOut = (): Error =>
  new Error('another session holds a lock; the application has left a transaction open');

/** In a rewinder's mirror, the table that has the columns of each other table. */
export const DEFINITIONS = '\0definitions';

export interface TableEdit {
  readonly removed: readonly { readonly key: string; readonly row: string }[];
  readonly added: readonly string[];
}

/** The rows to delete and to insert, by table. A table that came later stays, and is emptied. @throws Error for any other change of the schema */
export function editsOf(changes: readonly RowChange[]): ReadonlyMap<string, TableEdit> {
  const altered = changes.find(({ table, after }) => table === DEFINITIONS && after !== undefined);
  if (altered) {
    throw new Error(
      `the table ${altered.key} has been ${altered.before === undefined ? 'dropped' : 'altered'} since; change the schema in "before"`,
    );
  }
  const edits = new Map<string, TableEdit>();
  for (const table of new Set(changes.map((change) => change.table))) {
    const own = changes.filter((change) => change.table === table);
    // A row without a primary key gets another key when it is written back, and need not be written again.
    const missing = new Map<string, number>();
    for (const { after } of own) if (after !== undefined) missing.set(after, (missing.get(after) ?? 0) + 1);
    const removed: { key: string; row: string }[] = [];
    for (const { key, before: row } of own) {
      if (row === undefined) continue;
      if (missing.get(row)) missing.set(row, missing.get(row)! - 1);
      else removed.push({ key, row });
    }
    const added = [...missing].flatMap(([row, copies]) => Array<string>(copies).fill(row));
    if (table !== DEFINITIONS && removed.length + added.length > 0) edits.set(table, { removed, added });
  }
  return edits;
}

export function noteDefinitions(
  mirror: Mirror,
  tables: readonly { readonly name: string; readonly definition: string }[],
): void {
  mirror.removeWhere(DEFINITIONS, () => true);
  for (const { name, definition } of tables) mirror.set(DEFINITIONS, name, definition);
}
