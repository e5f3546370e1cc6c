import type { Mirror } from '../state/mirror.ts';
import {
  editsOf,
  LOCK_TIMEOUT_SECONDS,
  lockedOut,
  noteDefinitions,
  type OpenRewinder,
  type TableEdit,
} from '../state/rewinder.ts';
import { KEYLESS } from '../state/store.ts';
import { type Database, inTransaction, openDatabases } from './databases.ts';
import { followTables, idOf, type Table } from './tables.ts';

/** A replica's session fires no trigger, and so checks no foreign key. */
const BEGIN = `begin isolation level read committed, read write; set local session_replication_role = replica;
  set local synchronous_commit = off; set local jit = off; set local lock_timeout = '${LOCK_TIMEOUT_SECONDS}s'`;
const SEQUENCES = `select oid::regclass::text as name, coalesce(pg_sequence_last_value(oid), seqstart - 1) as value,
  seqincrement > 0 and not seqcycle as ascends from pg_sequence join pg_class on oid = seqrelid where relpersistence <> 't'`;
const WRITABLE = `select string_agg(quote_ident(attname), ',') as columns from pg_attribute
  where attrelid = $1::regclass and attnum > 0 and not attisdropped and attgenerated = ''`;
const LOCK_NOT_AVAILABLE = '55P03';

export const rewindPostgres: OpenRewinder = async (url, mirror) => {
  const { first, databases, close } = await openDatabases(url, true);
  try {
    if (!first.isDirect)
      throw new Error('it is a pooler, and its server is none of the services; add that server to them');
    await first.client.query(`${BEGIN}; rollback`).catch(({ message }) => {
      throw new Error(`${message}; rewinding needs the login of a superuser`);
    });
  } catch (thrown) {
    await close();
    throw thrown;
  }
  const all = databases.map((database) => rewindDatabase(database, mirror));
  async function onEach(use: (one: (typeof all)[number]) => Promise<void>): Promise<void> {
    for (const one of all)
      await use(one).catch((error) => Promise.reject(error.code === LOCK_NOT_AVAILABLE ? lockedOut() : error));
  }
  return {
    async refresh() {
      await onEach((one) => one.refresh());
      noteDefinitions(
        mirror,
        all.flatMap((one) => one.tables()),
      );
    },
    async restore(changes) {
      const edits = editsOf(changes);
      await onEach((one) => one.restore(edits));
    },
    sequences: async () => (await Promise.all(all.map((one) => one.sequences()))).flat(),
    close,
  };
};

function rewindDatabase(database: Database, mirror: Mirror) {
  const { client, nameOf } = database;
  const follower = followTables(database, { mirror, isIgnored: () => false }, true);
  const writable = new WeakMap<Table, string>();
  const highest = new Map<string, bigint>();
  /** Tests restart sequences, which would then give out the ids of restored rows. */
  let restarted: string[] = [];
  const sequences = async () =>
    (await client.query<{ name: string; value: string; ascends: boolean }>({ name: 'sequences', text: SEQUENCES }))
      .rows;

  async function write(table: Table, { removed, added }: TableEdit): Promise<void> {
    const { relation, kind, type } = table;
    if (removed.length > 0) {
      const ids = removed.map(({ key }) => key.replace(KEYLESS, ''));
      await client.query(`delete from ${kind === 'r' ? 'only' : ''} ${relation} r where ${idOf(table)} = any($1)`, [
        ids,
      ]);
    }
    if (added.length === 0) return;
    if (!writable.has(table)) writable.set(table, (await client.query(WRITABLE, [relation])).rows[0].columns);
    const columns = writable.get(table);
    await client.query(
      `insert into ${relation} (${columns}) overriding system value select ${columns} from unnest($1::${type}[])`,
      [added],
    );
  }

  return {
    tables: follower.tables,
    sequences: async () => (await sequences()).map(({ name, value }) => [nameOf(name), Number(value)] as const),

    async refresh(): Promise<void> {
      if (!(await follower.refresh())) return;
      restarted = [];
      for (const { name, value, ascends } of await sequences()) {
        if (ascends && BigInt(value) < (highest.get(name) ?? -Infinity)) restarted.push(name);
        else highest.set(name, BigInt(value));
      }
    },

    async restore(edits: ReadonlyMap<string, TableEdit>): Promise<void> {
      const edited = follower.tables().filter(({ name }) => edits.has(name));
      if (edited.length + restarted.length === 0) return;
      await inTransaction(client, BEGIN, async () => {
        for (const table of edited) if (table.kind !== 'm') await write(table, edits.get(table.name)!);
        // A view takes no rows, so it gets those that its restored tables give.
        for (const { kind, relation } of edited)
          if (kind === 'm') await client.query(`refresh materialized view ${relation}`);
        for (const name of restarted) await client.query('select setval($1, $2)', [name, highest.get(name)]);
      });
      restarted = [];
    },
  };
}
