import type { CallProtocol } from '@qflow/core';
import { openMysql } from '../mysql/reader.ts';
import { rewindMysql } from '../mysql/rewinder.ts';
import { openPostgres } from '../postgres/reader.ts';
import { rewindPostgres } from '../postgres/rewinder.ts';
import { openRedis } from '../redis/reader.ts';
import { rewindRedis } from '../redis/rewinder.ts';
import type { OpenRewinder } from '../state/rewinder.ts';
import type { Store, StoreOptions } from '../state/store.ts';

export { recordHttpWrite } from '../http/writes.ts';
export { Mirror, MOST_ROWS, type RowChange, type RowTraits, StoreTooLarge } from '../state/mirror.ts';
export { EXPIRING, KEYLESS, type Reference, type Store, type StoreOptions } from '../state/store.ts';

/** Each protocol that stores has one. */
export const readers: Partial<Record<CallProtocol, (options: StoreOptions) => Promise<Store>>> = {
  postgres: openPostgres,
  mysql: openMysql,
  mongodb: async (options) => (await import('../mongodb/reader.ts')).openMongodb(options),
  redis: openRedis,
};

export const rewinders: Partial<Record<CallProtocol, OpenRewinder>> = {
  postgres: rewindPostgres,
  mysql: rewindMysql,
  mongodb: async (url, mirror) => (await import('../mongodb/rewinder.ts')).rewindMongodb(url, mirror),
  redis: rewindRedis,
};
