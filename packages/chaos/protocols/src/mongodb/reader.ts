import type { Store, StoreOptions } from '../state/store.ts';
import { currentOperations } from './client.ts';
import { followCollections, type Table } from './collections.ts';
import { jsonOf } from './documents.ts';

/** A write to a document that a transaction has changed takes no lock. It runs into conflicts until the transaction ends. */
const WAITING = { active: true, $or: [{ waitingForLock: true }, { writeConflicts: { $gt: 0 } }] };

async function indexesOf({ name, collection }: Table): Promise<readonly string[]> {
  return (await collection.indexes()).map(
    ({ key, unique }) => `${unique ? 'unique ' : ''}index on ${name} (${Object.keys(key).join(', ')})`,
  );
}

export async function openMongodb(options: StoreOptions): Promise<Store> {
  const { client, isRead, nameOf, tables, refresh, close } = await followCollections(options, jsonOf);
  return {
    refresh: async () => void (await refresh()),
    hasLockWait: async () => (await currentOperations(client, WAITING)).length > 0,
    async schema() {
      await refresh();
      return (await Promise.all(tables().map(indexesOf))).flat();
    },
    // Commits, bulk writes and renames go to "admin", whichever database they change.
    lacks: ({ database = 'admin', writes }) =>
      database === 'admin' || isRead(database) || writes.every((name) => options.isIgnored(nameOf(database, name)))
        ? undefined
        : `the database ${database}`,
    close,
  };
}
