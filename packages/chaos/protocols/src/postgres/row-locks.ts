import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from 'pg';
import { LOCK_TIMEOUT_SECONDS } from '../state/rewinder.ts';
import { connectTo } from './databases.ts';
import { copyRow } from './row-copies.ts';
import { OF_USERS } from './tables.ts';

// No proxy can hold a statement between two of its rows, but a lock on the second row can. These are the sessions that take such locks.
// Each holds one row and never waits for another, so no deadlock has one of them in its cycle.

const TABLES = `select c.oid::regclass::text as relation,
    (select string_agg('r.' || quote_ident(attname), ',' order by attnum) from pg_index join pg_attribute
      on attrelid = indrelid and attnum = any(indkey) where indrelid = c.oid and indisprimary) as "primaryKey",
    (select quote_ident(attname) from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped
      and attidentity <> 'a' and attgenerated = '' order by attnum limit 1) as writable
  from pg_class c where relkind = 'r' and lower(relname) = lower($1) and ${OF_USERS}`;
/** A replica's session fires no trigger, so a row that is rewritten keeps all its values. */
const SETTINGS = `set session_replication_role = replica; set lock_timeout = '${LOCK_TIMEOUT_SECONDS}s';
  set default_transaction_isolation = 'read committed'`;
const WAITING = `select count(distinct pid)::int as count from pg_locks where not granted`;
const IS_AWAITED = `select from pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid))`;
const INDEX_SCANS = ['enable_indexscan', 'enable_bitmapscan'];
const LOCK_NOT_AVAILABLE = '55P03';
/** A new version of a row takes the first free slot of its page, and a page has fewer slots than this. */
const MOST_REWRITES = 300;
const RELOAD = { pollMs: 2, polls: 1_000 };

/** The lock of a further session on one row. */
export interface RowLock {
  /** Whether another session waits for it. */
  isAwaited(): Promise<boolean>;
  /** Rewrites the row with its own values, until it lies behind these. Others see that after `release`. */
  moveBehind(keys: readonly string[]): Promise<void>;
  release(): Promise<void>;
}

/** Further sessions on one table. Rows have the keys of the mirror. */
export interface RowLocks {
  /** Undefined: the row is gone, or another session has locked it. */
  lock(key: string): Promise<RowLock | undefined>;
  /** Adds a copy of a row, and resolves with its key. Undefined: a constraint allows none. */
  copy(key: string): Promise<string | undefined>;
  /** In the order in which a sequential scan meets them. */
  inStoredOrder(keys: readonly string[]): Promise<readonly string[]>;
  /** Until `close`, the planner prefers sequential scans in all sessions, as it does by itself where many rows match. */
  scanSequentially(): Promise<void>;
  /** The number of sessions that wait for any lock. */
  countWaiting(): Promise<number>;
  releaseAll(): Promise<void>;
  close(): Promise<void>;
}

/** All three are quoted by the server. `id` is the expression of the key of the row `r`. */
type Table = Readonly<Record<'relation' | 'id' | 'writable', string>>;

/** Resolves with undefined where no table of this name has a row with this key. */
export async function openRowLocks(
  url: URL,
  database: string | undefined,
  name: string,
  key: string,
): Promise<RowLocks | undefined> {
  const sessions: Client[] = [];
  const endAll = () => Promise.allSettled(sessions.map((session) => session.end()));
  async function connect(): Promise<Client> {
    const session = await connectTo(url, database);
    sessions.push(session);
    await session.query(SETTINGS);
    return session;
  }
  let table: Table | undefined;
  try {
    table = await findTable(await connect(), name, key);
  } finally {
    if (table === undefined) await endAll();
  }
  if (table === undefined) return undefined;

  const client = sessions[0]!;
  const { relation, id } = table;
  let hasChangedPlanner = false;
  return {
    lock: async (locked) => lockRow(await connect(), table, locked),
    copy: (original) => copyRow(client, relation, id, original),
    async inStoredOrder(keys) {
      const text = `select ${id} as key from ${relation} r where ${id} = any($1) order by ctid`;
      return (await client.query(text, [keys])).rows.map((row) => row.key);
    },
    async scanSequentially() {
      hasChangedPlanner = true;
      await configureScans(client, 'off');
    },
    countWaiting: async () => (await client.query(WAITING)).rows[0].count,
    releaseAll: async () => void (await Promise.all(sessions.splice(1).map((session) => session.end()))),
    async close() {
      try {
        if (hasChangedPlanner) await configureScans(client, 'default');
      } finally {
        await endAll();
      }
    },
  };
}

/** Several schemas may have a table of this name. */
async function findTable(client: Client, name: string, key: string): Promise<Table | undefined> {
  for (const { relation, primaryKey, writable } of (await client.query(TABLES, [name])).rows) {
    if (writable === null) continue;
    // As in the mirror, a row without a primary key is known by its place, until it changes.
    const id = `row(${primaryKey ?? 'r.ctid'})::text`;
    const { rowCount } = await client.query(`select from ${relation} r where ${id} = $1`, [key]);
    if (rowCount === 1) return { relation, id, writable };
  }
  return undefined;
}

async function lockRow(session: Client, { relation, id, writable }: Table, key: string): Promise<RowLock | undefined> {
  await session.query('begin');
  // This mode lets the check of a foreign key pass.
  const found = await session
    .query(`select from ${relation} r where ${id} = $1 for no key update nowait`, [key])
    .catch((thrown) => (thrown.code === LOCK_NOT_AVAILABLE ? undefined : Promise.reject(thrown)));
  if (found?.rowCount !== 1) return undefined;
  const rewrite = `update ${relation} r set ${writable} = r.${writable} where ${id} = $1
    returning ctid > all(select ctid from ${relation} r where ${id} = any($2) and ${id} <> $1) as "isBehind"`;
  return {
    isAwaited: async () => (await session.query(IS_AWAITED)).rows.length > 0,
    async moveBehind(keys) {
      for (let count = 0; count < MOST_REWRITES; count++)
        if ((await session.query(rewrite, [key, keys])).rows[0].isBehind) return;
    },
    release: async () => void (await session.query('commit')),
  };
}

/** The server tells its sessions by a signal, so the change holds once this one has it. */
async function configureScans(client: Client, value: 'off' | 'default'): Promise<void> {
  const loadedAt = async () => (await client.query('select pg_conf_load_time()::text as time')).rows[0].time;
  const before = await loadedAt();
  for (const setting of INDEX_SCANS) await client.query(`alter system set ${setting} to ${value}`);
  await client.query('select pg_reload_conf()');
  for (let poll = 0; poll < RELOAD.polls && (await loadedAt()) === before; poll++) await sleep(RELOAD.pollMs);
}
