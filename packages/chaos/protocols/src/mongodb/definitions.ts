import { BSON, type CollectionInfo, type Db, type Document, type MongoClient } from 'mongodb';
import type { Definition } from '../state/definitions.ts';
import type { SchemaReading } from '../state/schema-rewinder.ts';
import { hasCode, NAMESPACE_NOT_FOUND } from './client.ts';

const command = (document: Document): string[] => [BSON.EJSON.stringify(document)];

async function describe(db: Db, { name, type, options = {}, info }: CollectionInfo, shown: string) {
  const { validator = {}, validationLevel = 'strict', validationAction = 'error', ...rest } = options;
  const [database, owner] = [db.databaseName, `${type === 'view' ? 'view' : 'collection'} ${shown}`];
  const listed: Document[] =
    type === 'view'
      ? []
      : await db
          .collection(name)
          .listIndexes()
          .toArray()
          .catch((thrown) => (hasCode(thrown, NAMESPACE_NOT_FOUND) ? [] : Promise.reject(thrown)));
  const indexes = listed
    .filter((index) => index.name !== '_id_' && !index.clustered)
    .map(({ v, ns, background, ...index }) => {
      // An index without a collation would get that of its collection.
      const fields = Object.entries({ ...(rest.collation && { collation: { locale: 'simple' } }), ...index });
      const sorted = Object.fromEntries(fields.sort(([one], [other]) => one.localeCompare(other)));
      const definition: Definition = {
        name: `index ${index.name} of ${shown}`,
        database,
        rank: 1,
        create: command({ createIndexes: name, indexes: [sorted] }),
        drop: command({ dropIndexes: name, index: index.name }),
        ...(index.unique && { constrains: owner }),
      };
      return { fields: `${shown} ${JSON.stringify(index.key)}`, definition };
    });
  const validation: Definition = {
    name: `validator of ${shown}`,
    database,
    rank: 1,
    create: command({ collMod: name, validator, validationLevel, validationAction }),
    drop: command({ collMod: name, validator: {} }),
    constrains: owner,
  };
  return {
    shown,
    id: String(info?.uuid),
    indexes,
    expires: [rest, ...listed].some((one) => one.expireAfterSeconds !== undefined),
    definitions: [
      { name: owner, database, rank: 0, create: command({ create: name, ...rest }), drop: command({ drop: name }) },
      ...(Object.keys(validator).length > 0 ? [validation] : []),
      ...indexes.map(({ definition }) => definition),
    ],
  };
}

/**
 * Returns a function that reads the schema. A dropped collection comes back with its next document, but without the unique
 * indexes that the application created at its start. These count as lost, since their absence would accuse a sound program.
 */
export function followDefinitions(client: MongoClient, nameOf: (database: string, collection: string) => string) {
  const lost = new Map<string, Definition>();
  let known: readonly Awaited<ReturnType<typeof describe>>[] = [];

  async function collectionsIn(database: string) {
    const db = client.db(database);
    const listed = await db.listCollections({}, { nameOnly: false, bsonRegExp: true }).toArray();
    return Promise.all(
      listed
        .filter(({ name }) => !name.startsWith('system.'))
        .map((one) => describe(db, one, nameOf(database, one.name))),
    );
  }

  return async (databases: readonly string[]): Promise<SchemaReading> => {
    const all = (await Promise.all(databases.map(collectionsIn))).flat();
    const dropped = known.filter(({ id }) => !all.some((one) => one.id === id));
    for (const { fields, definition } of dropped.flatMap(({ indexes }) => indexes))
      if (definition.constrains) lost.set(fields, { isLost: true, ...definition });
    for (const { fields } of all.flatMap(({ indexes }) => indexes)) lost.delete(fields);
    known = all;
    return {
      definitions: [...all.flatMap(({ definitions }) => definitions), ...lost.values()],
      leftOut: all
        .filter(({ expires }) => expires)
        .map(({ shown }) => ({
          what: `the expired documents of ${shown}`,
          why: 'a rewind keeps their dates, so the TTL index deletes them again',
        })),
    };
  };
}
