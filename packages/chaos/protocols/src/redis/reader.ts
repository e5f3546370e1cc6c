import type { RowTraits } from '../state/mirror.ts';
import { EXPIRING, type Store, type StoreOptions } from '../state/store.ts';
import { openKeyspace, shapeOf } from './keyspace.ts';
import { queueKeysAmong } from './queue-keys.ts';
import { textOf, typeNamed } from './rows.ts';

/** A key that lives longer is a cache or a session, and no lock that a client could wait out. */
const LONGEST_LEASE_MS = 300_000;

/** Keys of one shape are a table. A string is one row, as is each field of a hash and each member of a collection. */
export async function openRedis({ mirror, ...options }: StoreOptions): Promise<Store> {
  const { indexes, keysOf, close } = await openKeyspace(options, (key, type) => typeNamed(type).read(key));
  return {
    async refresh() {
      const present = new Set<string>();
      for (const index of await indexes()) {
        const keys = await keysOf(index);
        const isOfQueue = queueKeysAmong(new Map(Array.from(keys, ([key, { type }]) => [key, type])));
        for (const [bytes, { type, ttlMs, content }] of keys) {
          const [key, table] = [textOf(bytes), shapeOf(bytes) + (ttlMs < 0 ? '' : EXPIRING)];
          const traits: RowTraits = {
            ...(ttlMs >= 0 && { expires: ttlMs <= LONGEST_LEASE_MS ? 'soon' : 'late' }),
            ...(isOfQueue(bytes) && { isOfQueueLibrary: true }),
          };
          for (const { part, fields, isMember } of typeNamed(type).rowsOf(content as never)) {
            const id = `${index} ${key} ${part}`;
            present.add(`${table} ${id}`);
            mirror.set(table, id, JSON.stringify({ key, ...fields }), isMember ? { isMember, ...traits } : traits);
          }
        }
      }
      for (const table of mirror.tables) mirror.removeWhere(table, (id) => !present.has(`${table} ${id}`));
    },
    close,
  };
}
