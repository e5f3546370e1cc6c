import type { Reference, Store, StoreOptions } from '../state/store.ts';
import { followServer } from './server.ts';
import { OF_USERS } from './tables.ts';

const REFERENCES = `select conrelid::regclass::text as table, own.attname as column, confrelid::regclass::text as target, other.attname as "targetColumn"
  from pg_constraint join pg_attribute own on own.attrelid = conrelid and array[own.attnum] = conkey
  join pg_attribute other on other.attrelid = confrelid and array[other.attnum] = confkey
  where contype = 'f' and not exists (select from pg_class c where c.oid in (conrelid, confrelid) and relispartition)`;
const SCHEMA = `select format('column %s.%s %s%s', relname, attname, format_type(atttypid, atttypmod), case when attnotnull then ' not null' end) as line
  from pg_class c join pg_attribute on attrelid = c.oid where relkind in ('r', 'p', 'v') and attnum > 0 and not attisdropped and ${OF_USERS}
  union all select regexp_replace(pg_get_indexdef(indexrelid), '^CREATE (.*INDEX) \\S+', '\\1')
  from pg_class c join pg_index on indrelid = c.oid where indisvalid and ${OF_USERS}
  union all select format('constraint of %s: %s', relname, pg_get_constraintdef(k.oid))
  from pg_class c join pg_constraint k on conrelid = c.oid where contype in ('c', 'f') and ${OF_USERS}`;
const WRITES_LARGE_OBJECT = /\b(lo_(create?|from_bytea|import|put|truncate(64)?|unlink)|lowrite) ?\(/;

export async function openPostgres(options: StoreOptions): Promise<Store> {
  const { isDirect, main, databases, unread, query, fromAll, refresh, close } = await followServer(options);
  const scope = options.isOwn ? '' : 'and pid in (select pid from pg_stat_activity where datname = current_database())';
  const locks = async (where: string) => (await query(`select from pg_locks where ${where} ${scope}`)).rows.length;
  return {
    refresh: () => refresh(),
    hasLockWait: async () => (await locks('not granted')) > 0,
    sessionLocks: () => locks(`locktype = 'advisory' and granted`),
    schema: () => fromAll(async (client) => (await client.query(SCHEMA)).rows.map(({ line }) => line)),
    references: () =>
      fromAll(async (client, { nameOf }) =>
        (await client.query<Reference>(REFERENCES)).rows.map((row) => ({
          ...row,
          table: nameOf(row.table),
          target: nameOf(row.target),
        })),
      ),
    lacks({ database = main, writes, shape }) {
      const tables = writes.filter((table) => !options.isIgnored(`${database}.${table}`));
      if (writes.length > 0 && tables.length === 0) return undefined;
      // A pooler may have several names for one database.
      if (isDirect && tables.length > 0 && unread().some(({ name }) => name === database))
        return `the database ${database}`;
      const { foreignTables = [] } = databases().get(database)?.catalogue() ?? {};
      const foreign = tables.find((table) => foreignTables.some(({ names }) => names.includes(table)));
      if (foreign !== undefined) return `the foreign table ${foreign}`;
      return WRITES_LARGE_OBJECT.test(shape) && !options.isIgnored('pg_largeobject')
        ? 'large objects (pg_largeobject)'
        : undefined;
    },
    close,
  };
}
