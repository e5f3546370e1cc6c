import type { RowTraits } from '../state/mirror.ts';
import { EXPIRING, type Store, type StoreOptions } from '../state/store.ts';
import { openKeyspace, shapeOf } from './keyspace.ts';
import { queueKeysAmong } from './queue-keys.ts';
import { textOf, typeNamed } from './rows.ts';

/** A key that lives longer is a cache or a session, and no lock that a client could wait out. */
const LONGEST_LEASE_MS = 300_000;

/** A field of a hash ends with its own expiry or with that of its key, whichever comes first. */
function expiryOf(...ttlsMs: readonly number[]): RowTraits['expires'] {
  const running = ttlsMs.filter((ttlMs) => ttlMs >= 0);
  if (running.length === 0) return undefined;
  return Math.min(...running) <= LONGEST_LEASE_MS ? 'soon' : 'late';
}

/** Keys of one shape are a table. A string is one row, as is each field of a hash and each member of a collection. */
export async function openRedis({ mirror, ...options }: StoreOptions): Promise<Store> {
  const { indexes, keysOf, close } = await openKeyspace(options, (key, type) => typeNamed(type).read(key));
  return {
    async refresh() {
      const present = new Set<string>();
      for (const index of await indexes()) {
        const keys = await keysOf(index);
        const isOfQueue = queueKeysAmong(keys);
        for (const [bytes, { type, ttlMs, content, fieldTtlsMs }] of keys) {
          const key = textOf(bytes);
          const shape = shapeOf(bytes);
          const isOfQueueLibrary = isOfQueue(bytes);
          for (const [at, { part, fields, isMember }] of typeNamed(type)
            .rowsOf(content as never)
            .entries()) {
            const expires = expiryOf(ttlMs, fieldTtlsMs[at] ?? -1);
            const table = expires ? shape + EXPIRING : shape;
            const traits: RowTraits = {
              ...(isMember && { isMember }),
              ...(expires && { expires }),
              ...(isOfQueueLibrary && { isOfQueueLibrary }),
            };
            const id = `${index} ${key} ${part}`;
            present.add(`${table} ${id}`);
            mirror.set(table, id, JSON.stringify({ key, ...fields }), traits);
          }
        }
      }
      for (const table of mirror.tables) mirror.removeWhere(table, (id) => !present.has(`${table} ${id}`));
    },
    close,
  };
}
