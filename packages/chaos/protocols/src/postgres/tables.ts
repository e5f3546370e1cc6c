import type { Client } from 'pg';
import { checkSizes, MOST_ROWS } from '../state/mirror.ts';
import { LOCK_TIMEOUT_SECONDS } from '../state/rewinder.ts';
import { KEYLESS, LARGE_ROWS, QUERY_TIMEOUT_MS, type StoreOptions } from '../state/store.ts';
import { catalogueOf, noCatalogue } from './catalogue.ts';
import { allInOrder, inTransaction } from './databases.ts';
import { followWal } from './wal.ts';

export const OF_USERS = `relnamespace::regnamespace::text !~ '^(pg_|information_schema)'`;
const TABLES = `select c.oid::regclass::text as relation, relkind as kind, relfilenode as file, reltype::regtype::text as type,
  relpersistence = 'p' and relam in (select oid from pg_am where amname = 'heap') as "isLogged",
  (select string_agg(attname || ' ' || atttypid, ',' order by attnum) from pg_attribute
    where attrelid = c.oid and attnum > 0 and not attisdropped) as definition,
  (select string_agg('r.' || quote_ident(attname), ',' order by attnum) from pg_index join pg_attribute
    on attrelid = indrelid and attnum = any(indkey) where indrelid = c.oid and indisprimary) as key,
  case when relkind = 'p' then (with recursive tree(id) as (select c.oid union select inhrelid from pg_inherits join tree on inhparent = id)
    select json_agg(json_build_object('id', id, 'relation', id::regclass::text, 'file', pg_relation_filenode(id)) order by id) from tree)
    else '[]' end as partitions
  from pg_class c where relkind in ('r', 'p', 'm') and relispopulated and not relispartition and ${OF_USERS} order by 1`;
/** The settings end with the transaction. */
const BEGIN = `begin isolation level repeatable read, read only; set local jit = off; set local max_parallel_workers_per_gather = 0;
  set local statement_timeout = ${QUERY_TIMEOUT_MS}`;

/** A request mostly deletes rows that the run has made, so these are looked for first. */
const RECENT_ROWS = 200;

export interface Table {
  readonly name: string;
  /** Quoted by the server, as are the columns of `key`. */
  readonly relation: string;
  readonly key: string | null;
  /** The type of its rows, and the names and types of its columns. */
  readonly type: string;
  readonly definition: string;
  /** A plain table, a partitioned one, or a materialized view. */
  readonly kind: 'r' | 'p' | 'm';
  readonly file: number;
  /** Each change of its rows names that file in the write-ahead log. */
  readonly isLogged: boolean;
  readonly partitions: readonly { readonly id: string; readonly relation: string }[];
}

/** Identifies the row `r`. A refresh moves the rows of a view, so only their content identifies them. */
export const idOf = ({ key, kind }: Table): string =>
  `row(${key ?? { r: 'r.ctid', p: 'r.tableoid, r.ctid', m: '(r.*)::text, row_number() over (partition by (r.*)::text)' }[kind]})::text`;

/**
 * Fetches only the rows of transactions that the last reading could not see. A count that differs then shows a deletion.
 * @param isExact rows are literals of their type. JSON would not tell its own null from NULL.
 */
export function followTables(
  { isDirect, nameOf }: { readonly isDirect: boolean; nameOf(relation: string): string },
  { mirror, isIgnored }: Pick<StoreOptions, 'mirror' | 'isIgnored'>,
  isExact = false,
) {
  let tables: readonly Table[] = [];
  let horizon: string | null = null;
  let catalogue = noCatalogue;
  let version = 0;
  const wal = followWal();
  /** The mirror has every change that the log has before this position. */
  let position: number | undefined;
  const largeFiles = () =>
    tables.flatMap(({ name, file, isLogged }) => (isLogged && mirror.rowsOf(name).size >= LARGE_ROWS ? file : []));
  const mirrored = ({ key }: Table, id: string): string => (key === null ? KEYLESS + id : id);
  const overAll = (select: (table: Table) => string): string =>
    tables.map((table, place) => `select ${place} as place, ${select(table)}`).join(' union all ');

  /** The server computes only the columns that the outer query uses. */
  function rowsOf(table: Table): string {
    const { relation, kind, partitions } = table;
    const ignored = [
      ...partitions.filter((one) => isIgnored(nameOf(one.relation))),
      ...(isExact ? catalogue.foreignTables : []),
    ].map(({ id }) => id);
    return `(select ${idOf(table)} as id, r.xmin as writer, ${isExact ? '' : 'to_json'}(r.*)::text as content, octet_length((r.*)::text) as size
      from ${kind === 'p' ? `${relation} r where r.tableoid <> all('{${ignored}}')` : `only ${relation} r`}) listed`;
  }

  async function listTables(client: Client): Promise<void> {
    const now = await catalogueOf(client, catalogue, { isDirect, isExact });
    if (now === catalogue) return;
    const listed = (await client.query(TABLES)).rows
      .map((row): Table => ({ ...row, name: nameOf(row.relation) }))
      .filter(({ name }) => !isIgnored(name));
    catalogue = now;
    if (JSON.stringify(listed) === JSON.stringify(tables)) return;
    for (const { name } of tables) mirror.removeWhere(name, () => true);
    [tables, horizon, version] = [listed, null, version + 1];
    const sizes = overAll(
      (table) => `count(*)::int as rows, coalesce(sum(size), 0)::float as bytes
        from (select size from ${rowsOf(table)} limit ${MOST_ROWS + 1}) sized`,
    );
    checkSizes((await client.query(sizes)).rows.map((row) => ({ ...row, name: tables[row.place]!.name })));
  }

  async function removeDeleted(client: Client, table: Table, count: number): Promise<void> {
    const { name } = table;
    for (const most of [RECENT_ROWS, MOST_ROWS]) {
      if (mirror.rowsOf(name).size === count) return;
      const keys = [...mirror.rowsOf(name).keys()].slice(-most).map((key) => key.replace(KEYLESS, ''));
      const text = `select unnest($1::text[]) as id except select id from ${rowsOf(table)}`;
      const query = { text, values: [keys], ...(isDirect && { name: `deleted ${version} ${tables.indexOf(table)}` }) };
      for (const { id } of (await client.query(query)).rows) mirror.set(name, mirrored(table, id), undefined);
    }
  }

  async function readRows(client: Client): Promise<void> {
    const large = largeFiles();
    const unchanged = position && large.length > 0 ? await wal.unchangedSince(client, position, large) : [];
    const text = overAll(
      (table) => `count(*)::int as count, txid_snapshot_xmin(txid_current_snapshot()) % 4294967296 as horizon,
        json_agg(array[id, content])
          filter (where age(writer) <= (select coalesce(age($1::xid), 2147483647))) as changed from ${rowsOf(table)}
        where ${table.file} <> all($2::int8[])`,
    );
    // Planning takes most of the time. A pooler would hand a named statement on to its next client.
    const { rows } = await client.query({
      text,
      values: [horizon, unchanged],
      ...(isDirect && { name: `rows ${version}` }),
    });
    const read = rows
      .map((row) => ({ ...row, table: tables[row.place]! }))
      .filter(({ table }) => !unchanged.includes(table.file));
    for (const { table, changed } of read)
      for (const [id, json] of changed ?? []) mirror.set(table.name, mirrored(table, id), json);
    await allInOrder(read.map(({ table, count }) => removeDeleted(client, table, count)));
    horizon = rows[0].horizon;
  }

  return {
    tables: () => tables,
    catalogue: () => catalogue,
    async refresh(client: Client): Promise<void> {
      // Most servers have such a database, and it needs no transaction.
      const isStillEmpty =
        tables.length === 0 && (await catalogueOf(client, catalogue, { isDirect, isExact })) === catalogue;
      if (isStillEmpty) return;
      const settled = largeFiles().length > 0 ? await wal.settledPosition(client) : undefined;
      await inTransaction(
        client,
        isExact ? `${BEGIN}; set local lock_timeout = '${LOCK_TIMEOUT_SECONDS}s'` : BEGIN,
        async () => {
          await listTables(client);
          if (tables.length > 0) await readRows(client);
        },
      );
      position = settled ?? position;
    },
  };
}
