import type { Client } from 'pg';
import { loginOf, QUERY_TIMEOUT_MS } from '../state/store.ts';

export const databaseOf = (url: URL): string => loginOf(url).database || 'postgres';

/** One plain connection. Queries that are not awaited one by one leave together. */
export async function connectTo(url: URL, database = databaseOf(url)): Promise<Client> {
  const { default: pg } = await import('pg');
  const login = loginOf(url);
  const client = new pg.Client({
    ...login,
    user: login.user || 'postgres',
    database,
    ssl: false,
    pipeline: true,
    connectionTimeoutMillis: QUERY_TIMEOUT_MS,
    query_timeout: QUERY_TIMEOUT_MS,
  }).on('error', () => undefined);
  await client.connect().catch((thrown) => client.end().then(() => Promise.reject(thrown)));
  return client;
}

/** Leaves no transaction open, whatever happens. The first query follows `begin` at once, and fails too if that has failed. */
export async function inTransaction<Result>(
  client: Client,
  begin: string,
  work: () => Promise<Result>,
): Promise<Result> {
  try {
    const [, result] = await Promise.all([client.query(begin), work()]);
    await client.query('commit');
    return result;
  } catch (thrown) {
    await client.query('rollback').catch(() => client.end());
    throw thrown;
  }
}

/** Waits for the queries of one transaction that have left together. After an error the later ones fail too, so the first names the cause. */
export async function allInOrder(queries: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(queries)) if (result.status === 'rejected') throw result.reason;
}
