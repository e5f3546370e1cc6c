import type { RowChange } from '../state/mirror.ts';
import {
  editsOf,
  LOCK_TIMEOUT_SECONDS,
  LockedOut,
  type OpenRewinder,
  refusedRows,
  type TableEdit,
} from '../state/rewinder.ts';
import { schemaRewinder } from '../state/schema-rewinder.ts';
import { followSequences } from '../state/sequences.ts';
import { saveCounters } from './counters.ts';
import { inPlainSession, readSchema } from './definitions.ts';
import { addUniqueIndex, editRows } from './edit.ts';
import { followTables, isBinary, quoted, type Table } from './tables.ts';
import { guardTriggers, REWINDING } from './triggers.ts';

const settings = Object.entries({
  foreign_key_checks: 0,
  sql_mode: `'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'`,
  innodb_lock_wait_timeout: LOCK_TIMEOUT_SECONDS,
  lock_wait_timeout: LOCK_TIMEOUT_SECONDS,
});
const LOCK_WAIT_TIMEOUT = 1205;
/** A duplicate key, and a failed check in MySQL and in MariaDB. */
const VIOLATIONS = [1062, 3819, 4025];
/** Far below the smallest usual `max_allowed_packet`. */
const STATEMENT_BYTES = 256 * 1024;

const writable = (columns: Table['columns']) => columns.filter(({ expression }) => !expression);

/** An expression for the literal of a value. No literal has a comma in it. */
function literalOf({ name, type }: Table['columns'][number]): string {
  const column = quoted(name);
  // The text of a FLOAT is rounded.
  if (type === 'float') return `${column} + 0e0`;
  if (/^((tiny|small|medium|big)?int|decimal|double|bit|year)$/.test(type)) return `${column} + 0`;
  const [charset, bytes] = isBinary(type) ? ['binary', column] : ['utf8mb4', `convert(${column} using utf8mb4)`];
  return `concat('_${charset} x''', hex(${bytes}), '''')`;
}

const literalsOf = (columns: Table['columns']): string =>
  `concat_ws(',', ${writable(columns).map((one) => `ifnull(concat(${literalOf(one)}), 'null')`)})`;

function joinedInParts(items: readonly string[], separator: string): string[] {
  const parts: string[] = [];
  for (const item of items) {
    if (parts.length > 0 && parts.at(-1)!.length < STATEMENT_BYTES) parts[parts.length - 1] += `${separator}(${item})`;
    else parts.push(`(${item})`);
  }
  return parts;
}

function statementsOf({ relation, columns, hasKey, text }: Table, { removed, added }: TableEdit): string[] {
  const own = writable(columns);
  const byKey = (row: string) =>
    row
      .split(',')
      .flatMap((literal, at) => (own[at]!.role === 'PRI' ? `${quoted(own[at]!.name)} = ${literal}` : []))
      .join(' and ');
  const conditions =
    hasKey && !columns.some(({ role, expression }) => role === 'PRI' && expression)
      ? joinedInParts(
          removed.map(({ row }) => byKey(row)),
          ' or ',
        )
      : removed.map(({ row }) => `${text} = '${row.replaceAll("'", "''")}' limit 1`);
  return [
    ...conditions.map((condition) => `delete from ${relation} where ${condition}`),
    ...joinedInParts(added, ',').map(
      (rows) => `insert into ${relation} (${own.map(({ name }) => quoted(name))}) values ${rows}`,
    ),
  ];
}

const explained = (thrown: unknown): Promise<never> =>
  Promise.reject(Object(thrown).errno === LOCK_WAIT_TIMEOUT ? new LockedOut() : thrown);

export const rewindMysql: OpenRewinder = async (url, mirror) => {
  const { retried, query, status, tables, refresh, close } = await followTables(
    { url, mirror, isOwn: true, isIgnored: () => false },
    literalsOf,
  );
  const restartedAmong = followSequences();
  let createdTriggers: number | undefined;
  let known: { readonly tables: readonly Table[]; readonly sequences: readonly string[] } | undefined;
  let restarted: ReadonlyMap<string, bigint> = new Map();

  async function withSettings(work: () => Promise<void>): Promise<void> {
    await query(`set ${REWINDING} = 1, ${settings.map(([name, value]) => `${name} = ${value}`)}`);
    try {
      await work();
    } catch (thrown) {
      await query('rollback');
      throw VIOLATIONS.includes(Object(thrown).errno) ? refusedRows(thrown) : thrown;
    } finally {
      await query(`set ${REWINDING} = null, ${settings.map(([name]) => `${name} = default`)}`);
    }
  }

  async function sequenceOf(name: string) {
    const [row] = await query(
      `select concat(next_not_cached_value) as value, if(cycle_option, 0, if(increment < 0, -1, 1)) as direction from ${name}`,
    );
    return { name, value: row!.value, direction: row!.direction };
  }

  async function read() {
    await withSettings(refresh);
    const reading = known?.tables === tables() ? undefined : await inPlainSession(url, readSchema);
    const { sequences } = (reading ?? known)!;
    restarted = restartedAmong(await Promise.all(sequences.map(sequenceOf)));
    known = { tables: tables(), sequences };
    return reading;
  }

  async function write(changes: readonly RowChange[]): Promise<void> {
    for (const [name, value] of restarted) await query(`do setval(${name}, ${value}, 0)`);
    const edits = editsOf(changes);
    if (edits.size === 0) return;
    const statements = tables().flatMap((table) =>
      edits.has(table.name) ? statementsOf(table, edits.get(table.name)!) : [],
    );
    await withSettings(async () => {
      if (createdTriggers !== (await status('Com_create_trigger'))) {
        await guardTriggers(url);
        createdTriggers = await status('Com_create_trigger');
      }
      for (const statement of ['start transaction', ...statements, 'commit']) await query(statement);
    });
  }

  return {
    ...schemaRewinder(mirror, {
      read: () => retried(read).catch(explained),
      write: (changes) => write(changes).catch(explained),
      execute: (statements, database) =>
        inPlainSession(url, async (run) => {
          if (database !== undefined) await run(`use ${quoted(database)}`);
          for (const statement of statements) await run(statement);
        }).catch(explained),
    }),
    edit: (edits) => editRows(url, tables(), edits),
    addUniqueIndex: (table, columns) => addUniqueIndex(url, tables(), table, columns),
    saveSequences: () => saveCounters(url),
    close,
  };
};
