import type { Document, MongoClient, Timestamp } from 'mongodb';
import { LENIENT } from './bson.ts';
import { unlessUnauthorized } from './client.ts';

/** Beyond so many entries or documents, a scan is quicker. */
const MOST_WRITES = 10_000;
const fields = ['op', 'ns', 'o._id', 'o2._id'].flatMap((path) => [path, `o.applyOps.${path}`]);
const projection = Object.fromEntries(['ts', ...fields].map((path) => [path, 1]));

export interface Write {
  readonly namespace: string;
  readonly id: unknown;
}

/** Returns a function that lists the documents written since its last call. Undefined: anything may have changed. */
export function followOplog(client: MongoClient): () => Promise<readonly Write[] | undefined> {
  const oplog = client.db('local').collection('oplog.rs');
  const options = { ...LENIENT, promoteValues: false, projection };
  // A forward scan waits for all earlier commits, so no entry can appear behind it later.
  const from = (ts: Timestamp) => oplog.find({ ts: { $gte: ts } }, { ...options, limit: MOST_WRITES }).toArray();
  let last: Timestamp | undefined;

  return async () => {
    const entries = last ? await from(last) : [];
    if (last && entries[0]?.ts.equals(last) && entries.length < MOST_WRITES) {
      last = entries.at(-1)!.ts;
      const writes = entries
        .slice(1)
        .flatMap((entry): Document[] => (entry.op === 'c' && entry.o?.applyOps) || [entry])
        .filter(({ op }) => op !== 'n')
        .map(({ op, ns, o, o2 }) => ({ namespace: ns, id: { i: o, d: o, u: o2 }[op as string]?._id }));
      return writes.length < MOST_WRITES && writes.every(({ id }) => id !== undefined) ? writes : undefined;
    }
    const newest = await oplog.findOne({}, { ...options, sort: { $natural: -1 } }).catch(unlessUnauthorized);
    last = newest ? (await from(newest.ts))[0]?.ts : undefined;
    return undefined;
  };
}
