import type { Client } from 'pg';
import { READ_ATTEMPTS, type StoreOptions } from '../state/store.ts';
import { openConnections, UNAVAILABLE } from './connections.ts';
import { databaseOf } from './databases.ts';
import { followTables } from './tables.ts';

/** Every commit of a write changes the snapshot, in whichever database. A limit of -2 marks a database that is half dropped. */
const STATE = `select txid_current_snapshot()::text as snapshot, current_database() as current, oid as id, datname as name,
  datistemplate as "isTemplate", datallowconn and datconnlimit <> -2 and has_database_privilege(oid, 'connect') as "isOpen" from pg_database`;
const ENDED = ['57P01', 'ECONNRESET', 'EPIPE'];
const DEADLOCK = '40P01';
/** A table, column, schema or other object has just gone. Its name may then print as a number, which is an error of syntax. */
const GONE = ['42P01', '42703', '3F000', '42704', 'XX000', '42601'];
/** The errors of a reading that meets a reset. */
const OF_RESETS = [...UNAVAILABLE, ...ENDED, DEADLOCK, ...GONE];

interface Listed {
  readonly id: number;
  readonly name: string;
  readonly isTemplate: boolean;
  readonly isOpen: boolean;
}

export interface Database extends ReturnType<typeof followTables> {
  readonly id: number;
  readonly name: string;
  /** The name of a relation in the mirror. */
  nameOf(relation: string): string;
}

type Visit<Result> = (client: Client, database: Database) => Promise<Result>;

/** Follows the database of the URL, and on the run's own server all others too, as they come and go. */
export async function followServer(options: StoreOptions, isExact = false) {
  const { url, isOwn, mirror } = options;
  const { isDirect, on, release, losses, close } = await openConnections(url, isOwn);
  const main = databaseOf(url);
  const databases = new Map<string, Database>();
  const unserved = new Set<number>();
  let listed: readonly Listed[] = [];
  let lastSnapshot: string | undefined;
  /** A pooler may know the database of the URL by another name than its server. */
  let alias: string | undefined;

  async function retried<Result>(read: () => Promise<Result>, left = READ_ATTEMPTS): Promise<Result> {
    const before = losses();
    return read().catch((thrown) =>
      left > 1 && (losses() > before || OF_RESETS.includes(thrown.code))
        ? retried(read, left - 1)
        : Promise.reject(thrown),
    );
  }

  async function add({ id, name }: Listed): Promise<void> {
    // A pooler serves only the databases that it lists.
    if (!isDirect && name !== main) await on(name, async () => undefined).catch(() => unserved.add(id));
    if (unserved.has(id)) return;
    const nameOf = (relation: string) => (name === main ? '' : `${name}.`) + relation.replaceAll('"', '');
    databases.set(name, { id, name, nameOf, ...followTables({ isDirect, nameOf }, options, isExact) });
  }

  /** Resolves with the snapshot. */
  async function list(): Promise<string> {
    const { rows } = await on(undefined, (client) => client.query({ text: STATE, ...(isDirect && { name: 'state' }) }));
    alias ??= isDirect ? main : rows[0].current;
    listed = rows.flatMap((row) => (row.name === alias ? { ...row, name: main } : row.name === main ? [] : row));
    for (const { id, name, tables } of databases.values()) {
      if (listed.some((one) => one.id === id && one.name === name)) continue;
      for (const table of tables()) mirror.removeWhere(table.name, () => true);
      databases.delete(name);
      await release(name);
    }
    for (const one of listed) {
      const isNew = one.isOpen && !databases.has(one.name) && !unserved.has(one.id);
      if (isNew && (one.name === main || (isOwn && !one.isTemplate))) await add(one);
    }
    return rows[0].snapshot;
  }

  const isRead = ({ name, isOpen }: Listed): boolean => isOpen && databases.has(name);

  async function visitAll<Result>(visit: Visit<Result>): Promise<Result[]> {
    const results: Result[] = [];
    for (const database of listed.filter(isRead).map(({ name }) => databases.get(name)!))
      results.push(await on(database.name, (client) => visit(client, database)));
    return results;
  }

  return {
    isDirect,
    main,
    on,
    databases: (): ReadonlyMap<string, Database> => databases,
    /** The databases that exist and are not read. */
    unread: () => listed.filter((one) => !isRead(one)),
    query: (text: string) => retried(() => on(undefined, (client) => client.query(text))),
    fromAll: async <Item>(read: Visit<Item[]>) => (await retried(() => list().then(() => visitAll(read)))).flat(),
    /** @param more reads on in each database that may have changed */
    refresh: (more?: Visit<void>): Promise<void> =>
      retried(async () => {
        const snapshot = await list();
        if (snapshot === lastSnapshot) return;
        await visitAll((client, database) => database.refresh(client).then(() => more?.(client, database)));
        lastSnapshot = snapshot;
      }),
    close,
  };
}
