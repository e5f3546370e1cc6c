import type { Client } from 'pg';
import {
  ADDED_INDEX,
  type AddedIndex,
  bareName,
  isNamed,
  LOCK_TIMEOUT_SECONDS,
  type RowEdit,
  spellingsOf,
} from '../state/rewinder.ts';
import { inTransaction } from './databases.ts';
import type { followServer } from './server.ts';
import { idOf, type Table } from './tables.ts';

/** A rewind leaves its session in the role of a replica, which checks no foreign key. */
const BEGIN = `begin isolation level read committed, read write; set local session_replication_role = origin;
  set local synchronous_commit = off; set local lock_timeout = '${LOCK_TIMEOUT_SECONDS}s'`;

class MissingRow extends Error {}

/** Only an error that the server has sent has a severity. */
const isRefusal = (thrown: unknown): boolean => thrown instanceof MissingRow || 'severity' in Object(thrown);

type Server = Awaited<ReturnType<typeof followServer>>;

/** Each database has a transaction of its own. */
export async function editRows(server: Server, edits: readonly RowEdit[]) {
  try {
    for (const { name, tables } of server.databases().values()) {
      const own = tables().flatMap((table) =>
        edits.flatMap((edit) => (edit.table === table.name ? { table, edit } : [])),
      );
      if (own.length === 0) continue;
      await server.on(name, (client) =>
        inTransaction(client, BEGIN, async () => {
          for (const { table, edit } of own) await editRow(client, table, edit);
        }),
      );
    }
    return true;
  } catch (thrown) {
    if (isRefusal(thrown)) return false;
    throw thrown;
  }
}

async function editRow(client: Client, table: Table, { key, cells }: RowEdit): Promise<void> {
  const target = `${table.kind === 'r' ? 'only ' : ''}${table.relation} r`;
  const assignments = Object.keys(cells ?? {}).map((column, at) => `${client.escapeIdentifier(column)} = $${at + 2}`);
  const action = cells === undefined ? `delete from ${target}` : `update ${target} set ${assignments.join(', ')}`;
  const { rowCount } = await client.query(`${action} where ${idOf(table)} = $1`, [key, ...Object.values(cells ?? {})]);
  if (rowCount !== 1) throw new MissingRow();
}

export async function addUniqueIndex(server: Server, name: string, wanted: readonly string[]) {
  const added: AddedIndex[] = [];
  for (const database of server.databases().values()) {
    for (const { relation, definition, name: own } of database.tables().filter((one) => isNamed(one.name, name))) {
      const all = definition.split(',').map((column) => column.replace(/ \d+$/, ''));
      const columns = spellingsOf(wanted, all);
      if (columns === undefined) continue;
      const alter = (action: string) =>
        server.on(database.name, (client) =>
          inTransaction(client, BEGIN, async () => void (await client.query(`alter table ${relation} ${action}`))),
        );
      await alter(`add constraint ${ADDED_INDEX} unique (${columns.map(quoted)})`).then(
        () => added.push({ table: bareName(own), columns, drop: () => alter(`drop constraint ${ADDED_INDEX}`) }),
        (thrown) => isRefusal(thrown) || Promise.reject(thrown),
      );
    }
  }
  return added;
}

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;
