import { LOCK_TIMEOUT_SECONDS, type RowEdit } from '../state/rewinder.ts';
import { connectTo, quoted, serverOf, type Table } from './tables.ts';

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
