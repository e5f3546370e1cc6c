import type { RowDataPacket } from 'mysql2/promise';
import { remember } from '../sql/session.ts';
import { checkSizes, type Mirror, MOST_ROWS } from '../state/mirror.ts';
import { KEYLESS, loginOf, QUERY_TIMEOUT_MS, type Store, type StoreOptions } from '../state/store.ts';

/** MySQL has no version in its rows. So each table has so many checksums, and only the rows of those that differ are fetched. */
const BUCKETS = 256;

/** MariaDB fills this table only where its operator has turned it on, so the reader also tries the names that calls have used. */
const NAMED_LOCKS = `select distinct object_name from performance_schema.metadata_locks
  where object_type = 'USER LEVEL LOCK' and lock_status = 'GRANTED'`;

type Query = (sql: string) => Promise<RowDataPacket[]>;

interface Table {
  readonly name: string;
  readonly relation: string;
  readonly hasKey: boolean;
  /** Expressions for the whole row as text, its key, and its JSON. */
  readonly text: string;
  readonly key: string;
  readonly json: string;
  sums: ReadonlyMap<number, string>;
}

export async function openMysql({ url, mirror, isOwn, isIgnored }: StoreOptions): Promise<Store> {
  const { default: mysql } = await import('mysql2/promise');
  const login = loginOf(url);
  const connection = await mysql.createConnection({ ...login, user: login.user || 'root', flags: ['-LOCAL_FILES'] });
  connection.on('error', () => undefined);
  const query: Query = async (sql) => (await connection.query<RowDataPacket[]>({ sql, timeout: QUERY_TIMEOUT_MS }))[0];
  const status = async (...names: string[]): Promise<number> =>
    (await query(`show global status where variable_name in (${mysql.escape(names)})`)).reduce(
      (sum, { Value }) => sum + Number(Value),
      0,
    );
  const scope = isOwn
    ? `table_schema not in ('mysql', 'sys', 'information_schema', 'performance_schema')`
    : 'table_schema = database()';
  const relationOf = (db: string, name: string): string => `${mysql.escapeId(db, true)}.${mysql.escapeId(name, true)}`;

  async function listTables(): Promise<readonly Table[]> {
    const names = await query(
      `select table_schema as db, table_name as name from information_schema.tables where ${scope} and table_type in ('BASE TABLE', 'SYSTEM VERSIONED')`,
    );
    const all =
      await query(`select table_schema as db, table_name as owner, column_name as name, data_type as type, column_key as role
      from information_schema.columns where ${scope} order by ordinal_position`);
    const isOneDatabase = names.every(({ db }) => db === names[0]!.db);
    const textOf = ({ name, type }: RowDataPacket): string =>
      /binary|blob|bit|geom|point|polygon|linestring|vector/.test(type)
        ? `hex(${mysql.escapeId(name, true)})`
        : `convert(${mysql.escapeId(name, true)} using utf8mb4)`;
    const joined = (columns: readonly RowDataPacket[]): string =>
      `concat_ws(',', ${columns.map((one) => `quote(${textOf(one)})`)})`;
    return names.map(({ db, name }): Table => {
      const columns = all.filter((column) => column.db === db && column.owner === name);
      const key = columns.filter(({ role }) => role === 'PRI');
      return {
        name: isOneDatabase ? name : `${db}.${name}`,
        relation: relationOf(db, name),
        hasKey: key.length > 0,
        text: joined(columns),
        key: key.length > 0 ? joined(key) : `crc32(${joined(columns)})`,
        json: `cast(json_object(${columns.map((column) => `${mysql.escape(column.name)}, ${textOf(column)}`)}) as binary)`,
        sums: new Map(),
      };
    });
  }

  let tables: readonly Table[] = [];
  const lockNames = new Map<string, string>();
  let definitions: number | undefined;
  const overAll = async (select: (table: Table) => string) =>
    tables.length === 0
      ? []
      : query(tables.map((table, place) => `select ${place} as place, ${select(table)}`).join(' union all '));

  async function followSchema(): Promise<void> {
    const count = await status(
      'Com_create_table',
      'Com_alter_table',
      'Com_drop_table',
      'Com_rename_table',
      'Com_drop_db',
    );
    if (count === definitions) return;
    definitions = count;
    for (const { name } of tables) mirror.removeWhere(name, () => true);
    tables = (await listTables()).filter(({ name }) => !isIgnored(name));
    const sizes = await overAll(
      ({ relation, text }) =>
        `count(*) as count, sum(size) as bytes from (select length(${text}) as size from ${relation} limit ${MOST_ROWS + 1}) sized`,
    );
    checkSizes(
      sizes.map(({ place, count, bytes }) => ({ name: tables[place]!.name, rows: count, bytes: Number(bytes) })),
    );
  }

  return {
    async refresh() {
      await followSchema();
      await query('start transaction with consistent snapshot, read only');
      try {
        const sums = await overAll(
          (table) => `${bucketOf(table)} as bucket, sum(crc32(${table.text})) as sum from ${table.relation} group by 2`,
        );
        for (const [place, table] of tables.entries()) {
          const own = sums
            .filter((row) => row.place === place)
            .map(({ bucket, sum }) => [Number(bucket), String(sum)] as const);
          await fetchChanged(table, new Map(own), query, mirror);
        }
      } finally {
        await query('rollback').catch(() => connection.destroy());
      }
    },
    hasLockWait: async () =>
      (await status('Innodb_row_lock_current_waits')) > 0 ||
      (await query('show processlist')).some(({ State }) => /^(User|Waiting for .*) lock$/.test(State)),
    onCall(call) {
      // MySQL refuses a longer name, and only MariaDB executes the comment.
      for (const name of call.lockNames ?? [])
        remember(
          lockNames,
          name,
          `is_used_lock(left(_utf8mb4 x'${Buffer.from(name).toString('hex')}', 64 /*M! + 128 */))`,
        );
    },
    async sessionLocks() {
      const listed = isOwn ? await query(NAMED_LOCKS).catch(() => []) : [];
      const [{ owners }] = (await query(`select concat_ws(' ', '', ${['null', ...lockNames.values()]}) as owners`)) as [
        RowDataPacket,
      ];
      return Math.max(listed.length, String(owners).split(' ').length - 1);
    },
    async schema() {
      const rows =
        await query(`select concat('column ', table_name, '.', column_name, ' ', column_type, if(is_nullable = 'NO', ' not null', '')) as line
        from information_schema.columns where ${scope}
        union all select concat(if(min(non_unique), 'index', 'unique index'), ' on ', table_name, ' (', group_concat(coalesce(column_name, '?') order by seq_in_index), ')')
        from information_schema.statistics where ${scope} group by table_schema, table_name, index_name`);
      return rows.map(({ line }) => String(line));
    },
    async references() {
      const nameOf = (db: string, name: string) =>
        tables.find(({ relation }) => relation === relationOf(db, name))?.name ?? name;
      const rows = await query(`select table_schema as db, table_name as owner, min(column_name) as name,
        min(referenced_table_schema) as targetDb, min(referenced_table_name) as target, min(referenced_column_name) as targetColumn
        from information_schema.key_column_usage where ${scope} and referenced_table_name is not null
        group by table_schema, table_name, constraint_name having count(*) = 1`);
      return rows.map(({ db, owner, name, targetDb, target, targetColumn }) => ({
        table: nameOf(db, owner),
        column: name,
        target: nameOf(targetDb, target),
        targetColumn,
      }));
    },
    close: () => connection.end().catch(() => connection.destroy()),
  };
}

const bucketOf = ({ key }: Table): string => `crc32(${key}) % ${BUCKETS}`;

async function fetchChanged(table: Table, sums: Table['sums'], query: Query, mirror: Mirror): Promise<void> {
  const { name, relation, hasKey, key, json } = table;
  const changed = new Set(
    [...sums.keys(), ...table.sums.keys()].filter((bucket) => sums.get(bucket) !== table.sums.get(bucket)),
  );
  table.sums = sums;
  if (changed.size === 0) return;
  const rows = await query(
    `select ${bucketOf(table)} as bucket, ${key} as id, ${json} as content from ${relation} where ${bucketOf(table)} in (${[...changed]})`,
  );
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
