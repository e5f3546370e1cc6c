import type { Client } from 'pg';
import { checkSizes, MOST_ROWS } from '../state/mirror.ts';
import { KEYLESS, loginOf, QUERY_TIMEOUT_MS, type Reference, type Store, type StoreOptions } from '../state/store.ts';

const OF_USERS = `relnamespace::regnamespace::text !~ '^(pg_|information_schema)'`;
const TABLES = `select c.oid::regclass::text as relation, relkind as kind, relfilenode as file, relnatts as columns,
  (select string_agg('r.' || quote_ident(attname), ',' order by attnum) from pg_index join pg_attribute
    on attrelid = indrelid and attnum = any(indkey) where indrelid = c.oid and indisprimary) as key,
  case when relkind = 'p' then (with recursive tree(id) as (select c.oid union select inhrelid from pg_inherits join tree on inhparent = id)
    select json_agg(json_build_object('id', id, 'relation', id::regclass::text, 'file', pg_relation_filenode(id)) order by id) from tree)
    else '[]' end as partitions
  from pg_class c where relkind in ('r', 'p', 'm') and relispopulated and not relispartition and ${OF_USERS} order by 1`;
const REFERENCES = `select conrelid::regclass::text as table, own.attname as column, confrelid::regclass::text as target, other.attname as "targetColumn"
  from pg_constraint join pg_attribute own on own.attrelid = conrelid and array[own.attnum] = conkey
  join pg_attribute other on other.attrelid = confrelid and array[other.attnum] = confkey
  where contype = 'f' and not exists (select from pg_class c where c.oid in (conrelid, confrelid) and relispartition)`;
/** The settings end with the transaction. */
const BEGIN = `begin isolation level repeatable read, read only; set local jit = off; set local max_parallel_workers_per_gather = 0;
  set local statement_timeout = ${QUERY_TIMEOUT_MS}`;
const SCHEMA = `select format('column %s.%s %s%s', relname, attname, format_type(atttypid, atttypmod), case when attnotnull then ' not null' end) as line
  from pg_class c join pg_attribute on attrelid = c.oid where relkind in ('r', 'p', 'v') and attnum > 0 and not attisdropped and ${OF_USERS}
  union all select regexp_replace(pg_get_indexdef(indexrelid), '^CREATE (.*INDEX) \\S+', '\\1')
  from pg_class c join pg_index on indrelid = c.oid where indisvalid and ${OF_USERS}
  union all select format('constraint of %s: %s', relname, pg_get_constraintdef(k.oid))
  from pg_class c join pg_constraint k on conrelid = c.oid where contype in ('c', 'f') and ${OF_USERS}`;

/** A request mostly deletes rows that the run has made, so these are looked for first. */
const RECENT_ROWS = 200;

interface Table {
  readonly name: string;
  /** Quoted by the server, as are the columns of `key`. */
  readonly relation: string;
  readonly key: string | null;
  /** A plain table, a partitioned one, or a materialized view. */
  readonly kind: 'r' | 'p' | 'm';
  readonly partitions: readonly { readonly id: string; readonly relation: string }[];
}

export async function openPostgres(options: StoreOptions): Promise<Store> {
  const { default: pg } = await import('pg');
  const login = loginOf(options.url);
  const clients: Client[] = [];
  const close = async (): Promise<void> => void (await Promise.allSettled(clients.map((client) => client.end())));
  async function connect(database: string): Promise<Client> {
    const client = new pg.Client({
      ...login,
      user: login.user || 'postgres',
      database,
      ssl: false,
      connectionTimeoutMillis: QUERY_TIMEOUT_MS,
      query_timeout: QUERY_TIMEOUT_MS,
    });
    clients.push(client.on('error', () => undefined));
    await client.connect();
    return client;
  }

  try {
    const first = await connect(login.database || 'postgres');
    const databases = [databaseReader(first, '', options)];
    const others = `select datname from pg_database where not datistemplate and datname <> current_database()
      and datallowconn and has_database_privilege(oid, 'connect') limit 16`;
    for (const { datname } of options.isOwn ? (await first.query(others)).rows : []) {
      // A pooler serves only the databases that it lists, and refuses others as a protocol violation.
      const client = await connect(datname).catch((error) =>
        error.code === '08P01' ? undefined : Promise.reject(error),
      );
      if (client) databases.push(databaseReader(client, `${datname}.`, options));
    }
    const scope = options.isOwn
      ? ''
      : 'and pid in (select pid from pg_stat_activity where datname = current_database())';
    const locks = async (where: string) =>
      (await first.query(`select from pg_locks where ${where} ${scope}`)).rows.length;
    return {
      refresh: async () => void (await Promise.all(databases.map((one) => one.refresh()))),
      hasLockWait: async () => (await locks('not granted')) > 0,
      sessionLocks: () => locks(`locktype = 'advisory' and granted`),
      schema: async () => (await Promise.all(databases.map((one) => one.schema()))).flat(),
      references: async () => (await Promise.all(databases.map((one) => one.references()))).flat(),
      close,
    };
  } catch (thrown) {
    await close();
    throw thrown;
  }
}

/** Fetches only the rows of transactions that the last reading could not see. A count that differs then shows a deletion. */
function databaseReader(client: Client, prefix: string, { mirror, isIgnored }: StoreOptions) {
  let tables: readonly Table[] = [];
  let horizon: string | null = null;
  let lastSnapshot: string | undefined;
  const nameOf = (relation: string): string => prefix + relation.replaceAll('"', '');
  const mirrored = ({ key }: Table, id: string): string => (key === null ? KEYLESS + id : id);
  const overAll = (select: (table: Table) => string): string =>
    tables.map((table, place) => `select ${place} as place, ${select(table)}`).join(' union all ');

  /** The server computes only the columns that the outer query uses. */
  function rowsOf({ relation, key, kind, partitions }: Table): string {
    // A refresh moves the rows of a view, so only their content identifies them.
    const place =
      kind === 'm'
        ? '(r.*)::text, row_number() over (partition by (r.*)::text)'
        : kind === 'p'
          ? 'r.tableoid, r.ctid'
          : 'r.ctid';
    const ignored = partitions.filter((one) => isIgnored(nameOf(one.relation))).map(({ id }) => id);
    return `(select row(${key ?? place})::text as id, r.xmin as writer, to_json(r.*)::text as content, octet_length((r.*)::text) as size
      from ${kind === 'p' ? `${relation} r where r.tableoid <> all('{${ignored}}')` : `only ${relation} r`}) listed`;
  }

  async function listTables(): Promise<void> {
    const listed = (await client.query(TABLES)).rows
      .map((row): Table => ({ ...row, name: nameOf(row.relation) }))
      .filter(({ name }) => !isIgnored(name));
    if (JSON.stringify(listed) === JSON.stringify(tables)) return;
    for (const { name } of tables) mirror.removeWhere(name, () => true);
    [tables, horizon] = [listed, null];
    const sizes = overAll(
      (table) => `count(*)::int as rows, coalesce(sum(size), 0)::float as bytes
        from (select size from ${rowsOf(table)} limit ${MOST_ROWS + 1}) sized`,
    );
    checkSizes((await client.query(sizes)).rows.map((row) => ({ ...row, name: tables[row.place]!.name })));
  }

  async function removeDeleted(table: Table, count: number): Promise<void> {
    const { name } = table;
    for (const most of [RECENT_ROWS, MOST_ROWS]) {
      if (mirror.rowsOf(name).size === count) return;
      const keys = [...mirror.rowsOf(name).keys()].slice(-most).map((key) => key.replace(KEYLESS, ''));
      const text = `select unnest($1::text[]) as id except select id from ${rowsOf(table)}`;
      for (const { id } of (await client.query(text, [keys])).rows) mirror.set(name, mirrored(table, id), undefined);
    }
  }

  async function readRows(): Promise<void> {
    const text = overAll(
      (table) => `count(*)::int as count, txid_snapshot_xmin(txid_current_snapshot()) % 4294967296 as horizon,
        json_agg(array[id, content])
          filter (where age(writer) <= (select coalesce(age($1::xid), 2147483647))) as changed from ${rowsOf(table)}`,
    );
    for (const row of (await client.query(text, [horizon])).rows) {
      const table = tables[row.place]!;
      for (const [id, json] of row.changed ?? []) mirror.set(table.name, mirrored(table, id), json);
      await removeDeleted(table, row.count);
      horizon = row.horizon;
    }
  }

  return {
    async refresh(): Promise<void> {
      // Every commit of a write changes the snapshot.
      const [{ snapshot }] = (await client.query('select txid_current_snapshot()::text as snapshot')).rows;
      if (snapshot === lastSnapshot) return;
      try {
        await client.query(BEGIN);
        await listTables();
        if (tables.length > 0) await readRows();
        lastSnapshot = snapshot;
      } finally {
        await client.query('rollback').catch(() => client.end());
      }
    },
    schema: async (): Promise<string[]> => (await client.query(SCHEMA)).rows.map(({ line }) => line),
    references: async () =>
      (await client.query<Reference>(REFERENCES)).rows.map((row) => ({
        ...row,
        table: nameOf(row.table),
        target: nameOf(row.target),
      })),
  };
}
