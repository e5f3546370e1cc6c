import type { Collection, Document } from 'mongodb';
import { checkSizes } from '../state/mirror.ts';
import { loginOf, READ_ATTEMPTS, type StoreOptions } from '../state/store.ts';
import { isDocument } from './bson.ts';
import { connectTo, hasCode, NAMESPACE_NOT_FOUND, unlessUnauthorized } from './client.ts';
import { idOf, keyOf } from './documents.ts';
import { followOplog, type Write } from './oplog.ts';

const OF_SERVER = ['admin', 'config', 'local'];
/** A commit during a reading may show in part. So the reading goes on until no write has come, at most so often. */
const MOST_ROUNDS = 3;
/** The errors of a reading whose collection goes: also QueryPlanKilled and DatabaseDropPending. */
const OF_RESETS = [NAMESPACE_NOT_FOUND, 175, 215];

export interface Table {
  readonly name: string;
  readonly collection: Collection;
  /** The oplog names the buckets of a time series, and not its documents. */
  readonly isSeries: boolean;
}

/**
 * Each collection is a table. A replica set's oplog tells which documents to read again. A standalone server has only a digest of
 * each collection.
 */
export async function followCollections(
  { url, mirror, isOwn, isIgnored }: StoreOptions,
  rowOf: (bytes: Buffer) => string,
) {
  const client = await connectTo(url);
  const { database } = loginOf(url);
  const newWrites = followOplog(client);
  const digests = new Map<string, string | undefined>();
  let tables: readonly Table[] = [];
  let isComplete = false;
  const isRead = (db: string): boolean => db === database || (isOwn && !OF_SERVER.includes(db));
  const nameOf = (db: string, name: string): string => (db === database ? name : `${db}.${name}`);

  async function databases(): Promise<readonly string[]> {
    if (!isOwn && database) return [database];
    if (!isOwn) throw new Error('its URL names no database; add one, as in mongodb://127.0.0.1/app');
    const listed = await client.db().admin().listDatabases({ nameOnly: true });
    return listed.databases.map(({ name }) => name).filter(isRead);
  }

  async function tablesIn(db: string): Promise<readonly Table[]> {
    return (await client.db(db).listCollections({}, { nameOnly: true, authorizedCollections: true }).toArray())
      .filter(({ name, type }) => type !== 'view' && !name.startsWith('system.'))
      .map(({ name, type }) => ({
        name: nameOf(db, name),
        collection: client.db(db).collection(name),
        isSeries: type === 'timeseries',
      }))
      .filter(({ name }) => !isIgnored(name));
  }

  /** Resolves with the keys of the documents. */
  async function read({ name, collection }: Table, filter: Document): Promise<ReadonlySet<string>> {
    const keys = new Set<string>();
    const cursor = collection.find<Buffer>(filter, { raw: true });
    for await (const bytes of cursor) {
      const key = keyOf(idOf(bytes));
      keys.add(key);
      mirror.set(name, key, rowOf(bytes));
    }
    return keys;
  }

  async function scan(table: Table): Promise<void> {
    const present = await read(table, {});
    mirror.removeWhere(table.name, (key) => !present.has(key));
  }

  async function digestOf({ collection: { dbName, collectionName } }: Table): Promise<string | undefined> {
    const reply = await client
      .db(dbName)
      .command({ dbHash: 1, collections: [collectionName] })
      .catch(unlessUnauthorized);
    return reply?.collections[collectionName];
  }

  async function readAll(): Promise<void> {
    const listed = (await Promise.all((await databases()).map(tablesIn))).flat();
    for (const { name } of tables.filter((old) => !listed.some((one) => one.name === old.name))) {
      mirror.removeWhere(name, () => true);
      digests.delete(name);
    }
    tables = listed;
    // A digest takes a lock, which would wait for transactions, and would stall the other users of a server.
    const { setName, msg } = await client.db('admin').command({ isMaster: 1 });
    const hasDigests = isOwn && setName === undefined && msg === undefined;
    for (const table of tables) {
      const digest = hasDigests && !table.isSeries ? await digestOf(table) : undefined;
      if (digest !== undefined && digest === digests.get(table.name)) continue;
      digests.delete(table.name);
      checkSizes([{ name: table.name, rows: await table.collection.estimatedDocumentCount(), bytes: 0 }]);
      await scan(table);
      // A write during the scan may be undone later, and the digest would then hide that.
      if (digest !== undefined && digest === (await digestOf(table))) digests.set(table.name, digest);
    }
  }

  async function readWritten(writes: readonly Write[]): Promise<void> {
    for (const table of tables) {
      const ids = writes
        .filter(({ namespace }) => namespace.replace('.system.buckets.', '.') === table.collection.namespace)
        .map(({ id }) => id);
      if (ids.length === 0) continue;
      // An id that is a document may have lost the order of its fields.
      if (table.isSeries || ids.some(isDocument)) await scan(table);
      else {
        const present = await read(table, { _id: { $in: ids } });
        for (const key of ids.map(keyOf)) if (!present.has(key)) mirror.set(table.name, key, undefined);
      }
    }
  }

  async function readChanges(): Promise<boolean> {
    const wasComplete = isComplete;
    isComplete = false;
    let writes: readonly Write[] | undefined;
    for (let round = 0; round < MOST_ROUNDS; round++) {
      writes = await newWrites();
      if (!writes?.length) break;
      await readWritten(writes);
    }
    const needsAll = writes === undefined || !wasComplete;
    if (needsAll) await readAll();
    isComplete = true;
    return needsAll;
  }

  const retried = (left: number): Promise<boolean> =>
    readChanges().catch((thrown) =>
      left > 1 && OF_RESETS.some((code) => hasCode(thrown, code)) ? retried(left - 1) : Promise.reject(thrown),
    );

  return {
    client,
    databases,
    isRead,
    nameOf,
    tables: () => tables,
    /** Tells whether collections or indexes may have changed. */
    refresh: () => retried(READ_ATTEMPTS),
    close: () => client.close(),
  };
}
