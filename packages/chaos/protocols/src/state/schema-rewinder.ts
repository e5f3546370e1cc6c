import type { LeftOut } from '@qflow/core';
import { type Definition, type Schema, SchemaHistory } from './definitions.ts';
import { migrationsOn } from './migration.ts';
import type { Mirror, RowChange } from './mirror.ts';
import { DEFINITIONS, type Rewinder } from './rewinder.ts';

export interface SchemaReading {
  readonly definitions: readonly Definition[];
  readonly leftOut: readonly LeftOut[];
}

/** The part of a rewinder that only its store knows. */
interface Driver {
  /** Brings the rows of the mirror up to date. Undefined: the schema is as before. */
  read(): Promise<SchemaReading | undefined>;
  execute(statements: readonly string[], database: string | undefined): Promise<void>;
  /** Skips the rows of tables that do not exist. */
  write(changes: readonly RowChange[]): Promise<void>;
}

/** Returns a function for the way to the same rows as these changes, from whatever the mirror holds by then. */
function destinationOf(mirror: Mirror, changes: readonly RowChange[]): () => readonly RowChange[] {
  const wanted = new Map(
    mirror.tables.map((table) => [table, new Map<string, string | undefined>(mirror.rowsOf(table))]),
  );
  for (const { table, key, after } of changes) wanted.get(table)?.set(key, after);
  return () =>
    mirror.tables
      .filter((table) => table !== DEFINITIONS)
      .flatMap((table) => {
        const [from, to] = [mirror.rowsOf(table), wanted.get(table)];
        return [...new Set([...(to?.keys() ?? []), ...from.keys()])]
          .map((key) => ({ table, key, before: from.get(key), after: to?.get(key) }))
          .filter(({ before, after }) => before !== after);
      });
}

/** Rewinds the schema of a store along with its rows. */
export function schemaRewinder(mirror: Mirror, { read, execute, write }: Driver): Omit<Rewinder, 'close'> {
  const history = new SchemaHistory(mirror);
  const { isNeeded, migrate } = migrationsOn({ live: () => history.live, refresh, execute });
  const leftOut = new Map<string, LeftOut>();
  /** Most rewinds go to the same checkpoint as the last one, and need no comparison of schemas. */
  let last: { readonly takenAtMs: number; readonly schema: Schema } | undefined;

  function leaveOut(more: readonly LeftOut[] = []): void {
    for (const one of more) if (!leftOut.has(one.what)) leftOut.set(one.what, one);
  }

  async function refresh(): Promise<void> {
    const reading = await read();
    if (reading) history.define(reading.definitions);
    history.endReading();
    leaveOut(reading?.leftOut);
  }

  return {
    refresh,
    async restore(changes, takenAtMs) {
      const rows = changes.filter(({ table }) => table !== DEFINITIONS);
      if (last?.takenAtMs === takenAtMs && last.schema === history.live) return write(rows);
      const target = history.targetOf(changes, takenAtMs);
      if (isNeeded(target)) {
        const remaining = destinationOf(mirror, rows);
        await migrate(target, () => write(remaining()).then(refresh));
      } else await write(rows);
      leaveOut(history.keptBeyond(target));
      last = { takenAtMs, schema: history.live };
    },
    leftOut: () => [...leftOut.values()],
  };
}
