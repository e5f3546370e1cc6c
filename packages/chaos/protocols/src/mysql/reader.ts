import type { RowDataPacket } from 'mysql2/promise';
import { remember } from '../sql/session.ts';
import type { Store, StoreOptions } from '../state/store.ts';
import { followTables } from './tables.ts';

/** MariaDB fills this table only where its operator has turned it on, so the reader also tries the names that calls have used. */
const NAMED_LOCKS = `select distinct object_name from performance_schema.metadata_locks
  where object_type = 'USER LEVEL LOCK' and lock_status = 'GRANTED'`;

export async function openMysql(options: StoreOptions): Promise<Store> {
  const { retried, scope, relationOf, tables, refresh, close, ...once } = await followTables(options);
  const query = (sql: string) => retried(() => once.query(sql));
  const lockNames = new Map<string, string>();
  return {
    refresh: () => retried(refresh),
    hasLockWait: async () =>
      (await retried(() => once.status('Innodb_row_lock_current_waits'))) > 0 ||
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
      const listed = options.isOwn ? await query(NAMED_LOCKS).catch(() => []) : [];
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
        tables().find(({ relation }) => relation === relationOf(db, name))?.name ?? name;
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
    close,
  };
}
