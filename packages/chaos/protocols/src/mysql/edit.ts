import {
  ADDED_INDEX,
  type AddedIndex,
  bareName,
  isNamed,
  LOCK_TIMEOUT_SECONDS,
  type RowEdit,
  spellingsOf,
} from '../state/rewinder.ts';
import { connectTo, quoted, serverOf, type Table } from './tables.ts';

const NEEDED_BY_FOREIGN_KEY = 1553;

/** In a mirror, the key of a row stands between its bucket and its number among equal rows. */
const keyIn = (mirrored: string): string => mirrored.replace(/^\d+ | \d+$/g, '');

/** The session is a new one, since that of a rewind checks no foreign key. */
export async function editRows(url: URL, tables: readonly Table[], edits: readonly RowEdit[]): Promise<boolean> {
  const { query, escape: literalOf, isLost, close } = await connectTo(serverOf(url));

  async function editRow({ table: name, key, cells }: RowEdit): Promise<boolean> {
    const table = tables.find((one) => one.name === name);
    if (!table?.hasKey) return false;
    const assignments = Object.entries(cells ?? {}).map(([column, cell]) => `${quoted(column)} = ${literalOf(cell)}`);
    const action =
      cells === undefined ? `delete from ${table.relation}` : `update ${table.relation} set ${assignments.join(', ')}`;
    const result = await query(`${action} where cast(${table.key} as binary) = ${literalOf(Buffer.from(keyIn(key)))}`);
    return Object(result).affectedRows === 1;
  }

  try {
    await query(`set sql_mode = 'STRICT_ALL_TABLES', innodb_lock_wait_timeout = ${LOCK_TIMEOUT_SECONDS}`);
    await query('start transaction');
    for (const edit of edits) if (!(await editRow(edit))) return await query('rollback').then(() => false);
    await query('commit');
    return true;
  } catch (thrown) {
    if (isLost() || !('sqlState' in Object(thrown))) throw thrown;
    await query('rollback');
    return false;
  } finally {
    await close();
  }
}

export async function addUniqueIndex(url: URL, tables: readonly Table[], name: string, wanted: readonly string[]) {
  const added: AddedIndex[] = [];
  for (const table of tables.filter((one) => isNamed(one.name, name))) {
    const all = table.columns.map((column) => column.name);
    const columns = spellingsOf(wanted, all);
    if (columns === undefined) continue;
    await alter(url, table, `add unique ${ADDED_INDEX} (${columns.map(quoted)})`).then(
      () => added.push({ table: bareName(table.name), columns, drop: () => dropIndex(url, table, columns) }),
      (thrown) => 'sqlState' in Object(thrown) || Promise.reject(thrown),
    );
  }
  return added;
}

/** InnoDB gives up the index of a foreign key for a new one that begins with its column. */
const dropIndex = (url: URL, table: Table, [first = '']: readonly string[]): Promise<void> =>
  alter(url, table, `drop index ${ADDED_INDEX}`).catch((thrown) =>
    thrown.errno === NEEDED_BY_FOREIGN_KEY
      ? alter(url, table, `add index (${quoted(first)}), drop index ${ADDED_INDEX}`)
      : Promise.reject(thrown),
  );

async function alter(url: URL, { relation }: Table, action: string): Promise<void> {
  const { query, close } = await connectTo(serverOf(url));
  try {
    await query(`set lock_wait_timeout = ${LOCK_TIMEOUT_SECONDS}`);
    await query(`alter table ${relation} ${action}`);
  } finally {
    await close();
  }
}
