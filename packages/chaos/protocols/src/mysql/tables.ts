import type { RowDataPacket } from 'mysql2/promise';
import { checkSizes, type Mirror, MOST_ROWS } from '../state/mirror.ts';
import { KEYLESS, LARGE_ROWS, loginOf, QUERY_TIMEOUT_MS, READ_ATTEMPTS, type StoreOptions } from '../state/store.ts';
import { followBinlog } from './binlog.ts';

/** MySQL has no version in its rows. So each table has so many checksums, and only the rows of those that differ are fetched. */
const BUCKETS = 256;

export const OF_SERVER = `('mysql', 'sys', 'information_schema', 'performance_schema')`;
const DDL_COUNTERS = ['db', 'table', 'index', 'view', 'trigger', 'function', 'procedure', 'sequence', 'event']
  .flatMap((kind) => ['create', 'alter', 'drop'].map((verb) => `Com_${verb}_${kind}`))
  .concat('Com_rename_table');
const UNKNOWN_DATABASE = 1049;
/** The errors of a reading that meets a reset: also a column or table that has gone, a deadlock, and a table newer than the snapshot. */
const OF_RESETS = [UNKNOWN_DATABASE, 1054, 1146, 1213, 1412];
const CONNECTION_KILLED = 1927;

export type Query = (sql: string) => Promise<RowDataPacket[]>;

export interface Table {
  readonly name: string;
  readonly relation: string;
  /** Each has its `name`, `type`, `role` in a key, and `expression` if it is generated. */
  readonly columns: readonly RowDataPacket[];
  readonly hasKey: boolean;
  /** Its name in the binary log, where that has all its changes. */
  readonly logged: string | undefined;
  /** Expressions for the whole row as text, its key, and its JSON. */
  readonly text: string;
  readonly key: string;
  readonly json: string;
  sums: ReadonlyMap<number, string>;
}

export const isBinary = (type: string): boolean => /binary|blob|bit|geom|point|polygon|linestring|vector/.test(type);
export const quoted = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

export const isRemote = (engine: string): boolean => /^(federated|connect|spider)$/i.test(engine);
/** The same login without a database, which the tests may have dropped. */
export const serverOf = (url: URL): URL => new URL('/', url);

export async function connectTo(url: URL) {
  const { default: mysql } = await import('mysql2/promise');
  const login = loginOf(url);
  const connection = await mysql.createConnection({ ...login, user: login.user || 'root', flags: ['-LOCAL_FILES'] });
  let isLost = false;
  connection.on('error', () => {
    isLost = true;
  });
  const query: Query = async (sql) => (await connection.query<RowDataPacket[]>({ sql, timeout: QUERY_TIMEOUT_MS }))[0];
  return {
    query,
    escape: mysql.escape,
    isLost: () => isLost,
    close: () => connection.end().catch(() => connection.destroy()),
  };
}

/** @param exactly gives the expression for a row that takes the place of its JSON */
export async function followTables(
  { url, mirror, isOwn, isIgnored }: StoreOptions,
  exactly?: (columns: Table['columns']) => string,
) {
  const connect = () =>
    connectTo(url).catch((thrown) =>
      isOwn && thrown.errno === UNKNOWN_DATABASE ? connectTo(serverOf(url)) : Promise.reject(thrown),
    );
  let mysql = await connect();
  let isClosed = false;
  const query: Query = (sql) => mysql.query(sql);
  const status = async (...names: string[]): Promise<number> =>
    (await query(`show global status where variable_name in (${mysql.escape(names)})`)).reduce(
      (sum, { Value }) => sum + Number(Value),
      0,
    );
  const scope = isOwn ? `table_schema not in ${OF_SERVER}` : 'table_schema = database()';
  const relationOf = (db: string, name: string): string => `${quoted(db)}.${quoted(name)}`;

  async function listTables(): Promise<readonly Table[]> {
    const names = await query(
      `select table_schema as db, table_name as name, engine as engine from information_schema.tables where ${scope} and table_type in ('BASE TABLE', 'SYSTEM VERSIONED')`,
    );
    const all =
      await query(`select table_schema as db, table_name as owner, column_name as name, data_type as type, column_key as role,
      ${exactly ? 'generation_expression' : 'null'} as expression
      from information_schema.columns where ${scope} order by ordinal_position`);
    const isOneDatabase = !exactly && names.every(({ db }) => db === names[0]!.db);
    const textOf = ({ name, type }: RowDataPacket): string =>
      isBinary(type) ? `hex(${quoted(name)})` : `convert(${quoted(name)} using utf8mb4)`;
    const joined = (columns: readonly RowDataPacket[]): string =>
      `concat_ws(',', ${columns.map((one) => `quote(${textOf(one)})`)})`;
    return names
      .filter(({ engine }) => !(exactly && isRemote(engine)))
      .map(({ db, name, engine }): Table => {
        const columns = all.filter((column) => column.db === db && column.owner === name);
        const key = columns.filter(({ role }) => role === 'PRI');
        return {
          name: isOneDatabase ? name : `${db}.${name}`,
          relation: relationOf(db, name),
          logged: engine === 'InnoDB' && /^\w+$/.test(db + name) ? `${db}.${name}`.toLowerCase() : undefined,
          columns,
          hasKey: key.length > 0,
          text: exactly?.(columns) ?? joined(columns),
          key: key.length > 0 ? joined(key) : `crc32(${joined(columns)})`,
          json:
            exactly?.(columns) ??
            `cast(json_object(${columns.map((column) => `${mysql.escape(column.name)}, ${textOf(column)}`)}) as binary)`,
          sums: new Map(),
        };
      });
  }

  let tables: readonly Table[] = [];
  let definitions: number | undefined;
  const overAll = async (select: (table: Table) => string, some = tables) =>
    some.length === 0
      ? []
      : query(some.map((table, place) => `select ${place} as place, ${select(table)}`).join(' union all '));

  async function followSchema(): Promise<void> {
    const count = await status(...DDL_COUNTERS);
    if (count === definitions) return;
    // The server counts a statement at its start.
    const isChanging = (await query('show processlist')).some(({ Info }) =>
      /^\s*(create|alter|drop|rename)\b/i.test(Info),
    );
    for (const { name } of tables) mirror.removeWhere(name, () => true);
    // A table without columns was dropped during the listing.
    tables = (await listTables()).filter(({ name, columns }) => columns.length > 0 && !isIgnored(name));
    definitions = isChanging ? undefined : count;
    const sizes = await overAll(
      ({ relation, text }) =>
        `count(*) as count, sum(size) as bytes from (select length(${text}) as size from ${relation} limit ${MOST_ROWS + 1}) sized`,
    );
    checkSizes(
      sizes.map(({ place, count, bytes }) => ({ name: tables[place]!.name, rows: count, bytes: Number(bytes) })),
    );
  }

  const newlyWritten = followBinlog(query, mysql.escape);
  let isComplete = false;

  async function tablesToScan(): Promise<readonly Table[]> {
    const large = tables.filter(({ name, logged }) => logged && mirror.rowsOf(name).size >= LARGE_ROWS);
    const written = large.length > 0 ? await newlyWritten() : undefined;
    return written && isComplete ? tables.filter((one) => !large.includes(one) || written.has(one.logged!)) : tables;
  }

  async function retried<Result>(read: () => Promise<Result>, left = READ_ATTEMPTS): Promise<Result> {
    const used = mysql;
    try {
      return await read();
    } catch (thrown) {
      const { fatal, errno } = Object(thrown);
      const isLost = fatal || errno === CONNECTION_KILLED || used.isLost();
      if (left === 1 || isClosed || !(isLost || OF_RESETS.includes(errno))) throw thrown;
      if (isLost) {
        const next = await connect();
        if (mysql === used && !isClosed) mysql = next;
        await (mysql === next ? used : next).close();
      } else definitions = undefined;
      return retried(read, left - 1);
    }
  }

  return {
    retried,
    query,
    status,
    scope,
    relationOf,
    tables: () => tables,
    async refresh() {
      await followSchema();
      await query('start transaction with consistent snapshot, read only');
      try {
        const scanned = await tablesToScan();
        isComplete = false;
        const sums = await overAll(
          (table) => `${bucketOf(table)} as bucket, sum(crc32(${table.text})) as sum from ${table.relation} group by 2`,
          scanned,
        );
        for (const [place, table] of scanned.entries()) {
          const own = sums
            .filter((row) => row.place === place)
            .map(({ bucket, sum }) => [Number(bucket), String(sum)] as const);
          await fetchChanged(table, new Map(own), query, mirror);
        }
        isComplete = true;
      } finally {
        await query('rollback').catch(mysql.close);
      }
    },
    close() {
      isClosed = true;
      return mysql.close();
    },
  };
}

const bucketOf = ({ key }: Table): string => `crc32(${key}) % ${BUCKETS}`;

async function fetchChanged(table: Table, sums: Table['sums'], query: Query, mirror: Mirror): Promise<void> {
  const { name, relation, hasKey, key, json } = table;
  const changed = new Set(
    [...sums.keys(), ...table.sums.keys()].filter((bucket) => sums.get(bucket) !== table.sums.get(bucket)),
  );
  if (changed.size === 0) return;
  const rows = await query(
    `select ${bucketOf(table)} as bucket, ${key} as id, ${json} as content from ${relation} where ${bucketOf(table)} in (${[...changed]})`,
  );
  table.sums = sums;
  const prefix = hasKey ? '' : KEYLESS;
  const copies = new Map<string, number>();
  const present = new Set<string>();
  for (const { bucket, id, content } of rows) {
    copies.set(id, (copies.get(id) ?? 0) + 1);
    const own = `${prefix}${bucket} ${id} ${copies.get(id)}`;
    present.add(own);
    mirror.set(name, own, String(content));
  }
  mirror.removeWhere(name, (one) => changed.has(Number.parseInt(one.slice(prefix.length), 10)) && !present.has(one));
}
