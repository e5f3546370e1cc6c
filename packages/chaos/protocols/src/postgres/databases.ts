import type { Client } from 'pg';
import { loginOf, QUERY_TIMEOUT_MS } from '../state/store.ts';

const OTHERS = `select datname from pg_database where not datistemplate and datname <> current_database()
  and datallowconn and has_database_privilege(oid, 'connect') limit 16`;

export interface Database {
  readonly client: Client;
  /** The session ends with the connection. A pooler announces a process id of its own. */
  readonly isDirect: boolean;
  /** The name of a relation in the mirror. */
  nameOf(relation: string): string;
}

/** Connects to the database of the URL, and on the run's own server to all others too. */
export async function openDatabases(url: URL, isOwn: boolean) {
  const { default: pg } = await import('pg');
  const login = loginOf(url);
  const clients: Client[] = [];
  const close = async (): Promise<void> => void (await Promise.allSettled(clients.map((client) => client.end())));
  async function connect(database: string, prefix: string): Promise<Database> {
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
    const [{ pid }] = (await client.query('select pg_backend_pid() as pid')).rows;
    return {
      client,
      isDirect: pid === Reflect.get(client, 'processID'),
      nameOf: (relation) => prefix + relation.replaceAll('"', ''),
    };
  }

  try {
    const first = await connect(login.database || 'postgres', '');
    const databases = [first];
    for (const { datname } of isOwn ? (await first.client.query(OTHERS)).rows : []) {
      // A pooler serves only the databases that it lists.
      const other = await connect(datname, `${datname}.`).catch((error) =>
        first.isDirect ? Promise.reject(error) : undefined,
      );
      if (other) databases.push(other);
    }
    return { first, databases, close };
  } catch (thrown) {
    await close();
    throw thrown;
  }
}

/** Leaves no transaction open, whatever happens. */
export async function inTransaction(client: Client, begin: string, work: () => Promise<unknown>): Promise<void> {
  try {
    await client.query(begin);
    await work();
    await client.query('commit');
  } catch (thrown) {
    await client.query('rollback').catch(() => client.end());
    throw thrown;
  }
}
