import type { Client } from 'pg';
import { connectTo, databaseOf } from './databases.ts';

/** Further databases get a connection for each use, which leaves the server's slots to the application. */
const MOST_KEPT = 17;
/** A command that drops, copies or renames a database locks it, and then waits up to 5 s for its sessions to leave. */
const WATCH_MS = 200;
/** While the connections are in use, cases run, and hardly any of those has such a command. */
const BUSY_WATCH_MS = 1_000;
const CLAIMED = `select datname from pg_locks join pg_database d on d.oid = objid
  where locktype = 'object' and classid = 'pg_database'::regclass and mode in ('ShareLock', 'AccessExclusiveLock')`;
const SESSION = `select pg_backend_pid() as pid, current_setting('search_path') as path`;

/** The database does not exist, or accepts no connections. */
export const UNAVAILABLE = ['3D000', '55000'];

type Work<Result> = (client: Client) => Promise<Result>;

/** The connections to one server. Each opens on demand, and on the run's own server closes for a command that needs its database. */
export async function openConnections(url: URL, isOwn: boolean) {
  const kept = new Map<string, Client>();
  const searchPaths = new Map<string, string>();
  let [isDirect, isClosed, losses] = [false, false, 0];
  let last: Promise<unknown> = Promise.resolve();
  let usedAtMs = 0;
  let timer: NodeJS.Timeout | undefined;

  function inTurn<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = last.then(task);
    last = result.catch(() => undefined);
    return result;
  }

  async function release(database: string): Promise<void> {
    const client = kept.get(database);
    kept.delete(database);
    await client?.end();
  }

  async function connect(database: string): Promise<Client> {
    if (isClosed) throw new Error('its connections are closed');
    const client = await connectTo(url, database);
    const forget = () => kept.get(database) === client && kept.delete(database);
    kept.set(
      database,
      client
        .on('error', forget)
        .on('end', forget)
        .once('error', () => losses++),
    );
    const [{ pid, path }] = (await client.query(SESSION)).rows;
    isDirect = pid === Reflect.get(client, 'processID');
    // The names of tables depend on the path, so it stays that of the first connection.
    const first = searchPaths.get(database) ?? path;
    searchPaths.set(database, first);
    if (isDirect && first !== path) await client.query(`select set_config('search_path', $1, false)`, [first]);
    return client;
  }

  async function use<Result>(database: string, work: Work<Result>): Promise<Result> {
    usedAtMs = performance.now();
    try {
      return await work(kept.get(database) ?? (await connect(database)));
    } finally {
      if (kept.size > MOST_KEPT || isClosed) await release(database);
    }
  }

  async function useAny<Result>(work: Work<Result>): Promise<Result> {
    let refusal: unknown;
    for (const database of new Set([...kept.keys(), databaseOf(url), ...(isOwn ? ['postgres', 'template1'] : [])])) {
      try {
        return await use(database, work);
      } catch (thrown) {
        if (!UNAVAILABLE.includes(Object(thrown).code)) throw thrown;
        refusal ??= thrown;
      }
    }
    throw refusal;
  }

  async function releaseClaimed(): Promise<void> {
    const [client] = kept.values();
    const claimed = await client?.query({ name: 'claimed', text: CLAIMED }).catch(() => undefined);
    for (const { datname } of claimed?.rows ?? []) await release(datname);
  }

  function watch(): void {
    const dueAtMs = performance.now() + BUSY_WATCH_MS;
    function look(): void {
      const isBusy = performance.now() < Math.min(usedAtMs + WATCH_MS, dueAtMs);
      if (isBusy) timer?.refresh();
      else void inTurn(releaseClaimed).then(watch);
    }
    if (!isClosed) timer = setTimeout(look, WATCH_MS).unref();
  }

  async function close(): Promise<void> {
    isClosed = true;
    clearTimeout(timer);
    await Promise.allSettled([...kept.keys()].map(release));
  }

  await useAny(async () => undefined).catch((thrown) => close().then(() => Promise.reject(thrown)));
  if (isOwn && isDirect) watch();
  return {
    /** The session ends with the connection. A pooler announces a process id of its own. */
    isDirect,
    /** Without a database, any connection serves. */
    on: <Result>(database: string | undefined, work: Work<Result>): Promise<Result> =>
      inTurn(() => (database === undefined ? useAny(work) : use(database, work))),
    release: (database: string) => inTurn(() => release(database)),
    /** The number of connections that the server has ended. */
    losses: () => losses,
    close,
  };
}
