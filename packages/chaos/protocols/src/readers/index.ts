import type { CallProtocol } from '@qflow/core';
import { openMysql } from '../mysql/reader.ts';
import { openPostgres } from '../postgres/reader.ts';
import { openRedis } from '../redis/reader.ts';
import type { Store, StoreOptions } from '../state/store.ts';

export { recordHttpWrite } from '../http/writes.ts';
export type { RowLock, RowLocks } from '../postgres/row-locks.ts';
export { Mirror, MOST_ROWS, type RowChange, type RowTraits, StoreTooLarge } from '../state/mirror.ts';
export type { OwnPlace } from '../state/ownership.ts';
export type { AddedIndex, RowEdit } from '../state/rewinder.ts';
export { EXPIRING, KEYLESS, type Reference, type Store, type StoreOptions } from '../state/store.ts';
export { type OwnStore, verifyOwnership } from './own-store.ts';

/** Each protocol that stores has one. */
export const readers: Partial<Record<CallProtocol, (options: StoreOptions) => Promise<Store>>> = {
  postgres: openPostgres,
  mysql: openMysql,
  mongodb: async (options) => (await import('../mongodb/reader.ts')).openMongodb(options),
  redis: openRedis,
};
