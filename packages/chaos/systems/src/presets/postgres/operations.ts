import type { Client } from 'pg';
import type { Operations } from '../../operations/operations.ts';

export const tables = `
create table if not exists items (key text primary key, value text);
create table if not exists elements (key text, element text);
create table if not exists counters (key text primary key, total bigint);
create table if not exists locks (key text primary key, token bigint, expires timestamptz);
create table if not exists messages (position bigserial primary key, key text, body text, taken boolean default false, unique (key, body));
create table if not exists ids (id bigserial)`;

/** read_only_sql_transaction */
const STANDBY = '25006';

export function classify({ code }: { readonly [field: string]: unknown }) {
  if (code === STANDBY) return 'not-leader';
  // serialization_failure and deadlock_detected
  return code === '40001' || code === '40P01' ? 'aborted' : undefined;
}

/** The server's errors have a severity. The driver reports a lost connection without a code. */
export function causeOf({ severity, message }: { readonly [field: string]: unknown }) {
  if (severity !== undefined) return 'status';
  return /^Connection terminated|is not queryable$/.test(String(message)) ? 'reset' : undefined;
}

export const isPrimary = async (db: Client): Promise<boolean> =>
  (await db.query('select not pg_is_in_recovery() as leads')).rows[0].leads;

/** A primary stays one as long as it runs. */
const toPrimary = new WeakSet<Client>();

/** The first column of each row. Reads go to the primary too, since a standby may be stale by design. */
async function query(db: Client, text: string, ...values: unknown[]): Promise<string[]> {
  if (!toPrimary.has(db) && !(await isPrimary(db)))
    throw Object.assign(new Error('it is a standby'), { code: STANDBY });
  toPrimary.add(db);
  return (await db.query({ text, values, rowMode: 'array' })).rows.map(([first]) => first);
}

const first = async (...request: Parameters<typeof query>) => (await query(...request))[0] ?? null;

const insert = 'insert into items values ($1, $2) on conflict (key)';
const read = (db: Client, key: string) => first(db, 'select value from items where key = $1', key);
const write = (db: Client, key: string, value: string) => query(db, `${insert} do update set value = $2`, key, value);

const acquire = `insert into locks values ($1, 1, clock_timestamp() + $2 * interval '1 ms') on conflict (key)
  do update set token = locks.token + 1, expires = excluded.expires where locks.expires < clock_timestamp() returning token`;
const dequeue = `update messages set taken = true where position =
  (select position from messages where key = $1 and not taken order by position limit 1 for update) returning body`;
const increment = 'insert into counters values ($1, $2) on conflict (key) do update set total = counters.total + $2';

export const operations: Operations<Client> = {
  read,
  write,
  async cas(db, key, expected, value) {
    const changed = await (expected === null
      ? first(db, `${insert} do nothing returning key`, key, value)
      : first(db, 'update items set value = $2 where key = $1 and value = $3 returning key', key, value, expected));
    return changed !== null;
  },

  add: (db, key, element) => query(db, 'insert into elements values ($1, $2)', key, element),
  elements: (db, key) => query(db, 'select element from elements where key = $1', key),

  async transaction(db, body) {
    await query(db, 'begin');
    try {
      await body({
        read: (key) => read(db, key),
        write: (key, value) => write(db, key, value),
        append: (key, text) => query(db, `${insert} do update set value = items.value || $2`, key, text),
      });
    } catch (error) {
      await query(db, 'rollback');
      throw error;
    }
    await query(db, 'commit');
  },

  async acquire(db, key, { leaseMs }) {
    const token = await first(db, acquire, key, leaseMs);
    return token === null ? null : { token: Number(token) };
  },
  release: (db, key, { token }) =>
    query(db, "update locks set expires = '-infinity' where key = $1 and token = $2", key, token),

  enqueue: (db, key, body) =>
    query(db, 'insert into messages (key, body) values ($1, $2) on conflict do nothing', key, body),
  dequeue: (db, key) => first(db, dequeue, key),

  increment: (db, key, amount) => query(db, increment, key, amount),
  count: async (db, key) => Number(await first(db, 'select total from counters where key = $1', key)),

  generate: async (db) => (await first(db, 'insert into ids default values returning id'))!,
};
