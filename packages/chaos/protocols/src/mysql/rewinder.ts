import {
  editsOf,
  LOCK_TIMEOUT_SECONDS,
  lockedOut,
  noteDefinitions,
  type OpenRewinder,
  type TableEdit,
} from '../state/rewinder.ts';
import { followTables, isBinary, quoted, type Table } from './tables.ts';
import { guardTriggers, REWINDING } from './triggers.ts';

const settings = Object.entries({
  foreign_key_checks: 0,
  sql_mode: `'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'`,
  innodb_lock_wait_timeout: LOCK_TIMEOUT_SECONDS,
  lock_wait_timeout: LOCK_TIMEOUT_SECONDS,
});
const LOCK_WAIT_TIMEOUT = 1205;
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

export const rewindMysql: OpenRewinder = async (url, mirror) => {
  const { query, status, tables, refresh, close } = await followTables(
    { url, mirror, isOwn: true, isIgnored: () => false },
    literalsOf,
  );
  let createdTriggers: number | undefined;

  async function withSettings(work: () => Promise<void>): Promise<void> {
    await query(`set ${REWINDING} = 1, ${settings.map(([name, value]) => `${name} = ${value}`)}`);
    try {
      await work();
    } catch (thrown) {
      await query('rollback');
      throw Object(thrown).errno === LOCK_WAIT_TIMEOUT ? lockedOut() : thrown;
    } finally {
      await query(`set ${REWINDING} = null, ${settings.map(([name]) => `${name} = default`)}`);
    }
  }

  return {
    async refresh() {
      await withSettings(refresh);
      noteDefinitions(
        mirror,
        tables().map(({ name, columns }) => ({
          name,
          definition: columns.map((one) => `${one.name} ${one.type}`).join(),
        })),
      );
    },
    async restore(changes) {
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
    },
    close,
  };
};
