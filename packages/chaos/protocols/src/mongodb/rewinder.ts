import {
  type AnyBulkWriteOperation,
  BSON,
  type Collection,
  type Document,
  type MongoClient,
  MongoServerError,
} from 'mongodb';
import type { RowChange } from '../state/mirror.ts';
import {
  ADDED_INDEX,
  type AddedIndex,
  bareName,
  editsOf,
  isNamed,
  type OpenRewinder,
  refusedRows,
} from '../state/rewinder.ts';
import { schemaRewinder } from '../state/schema-rewinder.ts';
import { currentOperations, hasCode } from './client.ts';
import { followCollections, type Table } from './collections.ts';
import { followDefinitions } from './definitions.ts';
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

/** A transaction outlives its caller, and would block a rewind for a minute. */
async function endTransactions(client: MongoClient): Promise<void> {
  const open = await currentOperations(client, { type: 'idleSession', 'transaction.parameters.autocommit': false });
  if (open.length > 0)
    await client.db('admin').command({ killAllSessionsByPattern: open.map(({ lsid }) => ({ lsid })) });
}

/** Adds none where the documents have duplicates already, or where these fields have an index that is not unique. */
async function addUniqueIndex({ name, collection }: Table, columns: readonly string[]): Promise<readonly AddedIndex[]> {
  const keys = Object.fromEntries(columns.map((column) => [column, 1]));
  const drop = async () => void (await collection.dropIndex(ADDED_INDEX));
  return collection.createIndex(keys, { name: ADDED_INDEX, unique: true }).then(
    () => [{ table: bareName(name), columns, drop }],
    (thrown) => (thrown instanceof MongoServerError ? [] : Promise.reject(thrown)),
  );
}

/** A row is the BSON of a document. */
export const rewindMongodb: OpenRewinder = async (url, mirror) => {
  const { client, databases, nameOf, tables, refresh, close } = await followCollections(
    { url, mirror, isOwn: true, isIgnored: () => false },
    (bytes) => bytes.toString('latin1'),
  );
  const readSchema = followDefinitions(client, nameOf);
  let isStale = true;
  return {
    ...schemaRewinder(mirror, {
      async read() {
        isStale = (await refresh()) || isStale;
        const reading = isStale ? await readSchema(await databases()) : undefined;
        isStale = false;
        return reading;
      },
      async execute(commands, database) {
        await endTransactions(client);
        for (const command of commands) await client.db(database).command(BSON.EJSON.parse(command));
      },
      async write(changes) {
        const edits = editsOf(changes);
        const edited = tables().filter(({ name }) => edits.has(name));
        if (edited.length === 0) return;
        await refuseWatched(client, edited);
        await endTransactions(client);
        await Promise.all(
          edited.map(({ name, collection }) =>
            writeBack(
              collection,
              changes.filter(({ table }) => table === name),
            ),
          ),
        ).catch((thrown) => Promise.reject(hasCode(thrown, DUPLICATE_KEY) ? refusedRows(thrown) : thrown));
      },
    }),
    async addUniqueIndex(name, columns) {
      const named = tables().filter((table) => isNamed(table.name, name));
      return (await Promise.all(named.map((table) => addUniqueIndex(table, columns)))).flat();
    },
    close,
  };
};
