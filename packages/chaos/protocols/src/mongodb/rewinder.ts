import type { AnyBulkWriteOperation, Collection, Document, MongoClient } from 'mongodb';
import type { RowChange } from '../state/mirror.ts';
import { editsOf, noteDefinitions, type OpenRewinder } from '../state/rewinder.ts';
import { currentOperations, hasCode } from './client.ts';
import { followCollections, type Table } from './collections.ts';
import { exactly, idOf } from './documents.ts';

const DUPLICATE_KEY = 11_000;

const bytesOf = (row: string): Buffer => Buffer.from(row, 'latin1');
const filterOf = (row: string): Document => ({ _id: { $eq: idOf(bytesOf(row)) } });
const removal = ({ before }: RowChange) => (before ? { deleteMany: { filter: filterOf(before) } } : []);
const insertion = ({ after }: RowChange) => (after ? { insertOne: { document: exactly(bytesOf(after)) } } : []);
const replacement = ({ after }: RowChange) => ({
  replaceOne: { filter: filterOf(after!), replacement: exactly(bytesOf(after!)) },
});

async function writeBack(collection: Collection, changes: readonly RowChange[]): Promise<void> {
  async function write(operations: readonly AnyBulkWriteOperation[]): Promise<void> {
    const options = {
      bypassDocumentValidation: true,
      forceServerObjectId: true,
      writeConcern: { w: 'majority' },
    } as const;
    if (operations.length > 0) await collection.bulkWrite(operations, options);
  }
  const updated = changes.filter(({ before, after }) => before && after);
  await write(changes.filter(({ after }) => !after).flatMap(removal));
  // A replacement keeps the place of a document in unsorted results, but cannot swap unique values.
  await write(updated.map(replacement)).catch((thrown) =>
    hasCode(thrown, DUPLICATE_KEY)
      ? write([...updated.flatMap(removal), ...updated.flatMap(insertion)])
      : Promise.reject(thrown),
  );
  await write(changes.filter(({ before }) => !before).flatMap(insertion));
}

/** No write can be hidden from a change stream, and the application's reaction would pass for the effect of a request. */
async function refuseWatched(client: MongoClient, edited: readonly Table[]): Promise<void> {
  const streams = await currentOperations(client, { 'cursor.tailable': true });
  const watched = edited.find(({ collection: { namespace, dbName } }) =>
    streams.some(({ ns }) =>
      [namespace, `${dbName}.$cmd.aggregate`, 'admin.$cmd.aggregate', 'local.oplog.rs'].includes(ns),
    ),
  );
  if (watched)
    throw new Error(
      `a change stream on ${watched.name} would take that for new writes; describe "operations" in place of "traffic"`,
    );
}

/** A row is the BSON of a document. Collections and indexes that came later stay, since applications create them on first use. */
export const rewindMongodb: OpenRewinder = async (url, mirror) => {
  const { client, tables, refresh, close } = await followCollections(
    { url, mirror, isOwn: true, isIgnored: () => false },
    (bytes) => bytes.toString('latin1'),
  );
  return {
    async refresh() {
      if (await refresh())
        noteDefinitions(
          mirror,
          tables().map(({ name }) => ({ name, definition: '' })),
        );
    },
    async restore(changes) {
      const edited = editsOf(changes);
      if (edited.size === 0) return;
      await refuseWatched(
        client,
        tables().filter(({ name }) => edited.has(name)),
      );
      // A transaction outlives its caller, and would block these writes for a minute.
      const open = await currentOperations(client, { type: 'idleSession', 'transaction.parameters.autocommit': false });
      if (open.length > 0)
        await client.db('admin').command({ killAllSessionsByPattern: open.map(({ lsid }) => ({ lsid })) });
      await Promise.all(
        tables().map(({ name, collection }) =>
          writeBack(
            collection,
            changes.filter(({ table }) => table === name),
          ),
        ),
      );
    },
    close,
  };
};
