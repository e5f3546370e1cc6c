import type { CallProtocol } from '@qflow/core';
import { admitToMysql } from '../mysql/admit.ts';
import { locateMysql } from '../mysql/location.ts';
import { renewMysql } from '../mysql/renew.ts';
import { rewindMysql } from '../mysql/rewinder.ts';
import { admitToPostgres } from '../postgres/admit.ts';
import { locatePostgres } from '../postgres/location.ts';
import { executeInPostgres, renewPostgres } from '../postgres/renew.ts';
import { rewindPostgres } from '../postgres/rewinder.ts';
import { applyRowSecurity } from '../postgres/roles.ts';
import { openRowLocks, type RowLocks } from '../postgres/row-locks.ts';
import { locateRedis } from '../redis/location.ts';
import { renewRedis } from '../redis/renew.ts';
import { rewindRedis } from '../redis/rewinder.ts';
import type { Location } from '../state/location.ts';
import type { Mirror } from '../state/mirror.ts';
import { type OwnPlace, whyNotIn } from '../state/ownership.ts';
import type { OpenRewinder, Rewinder } from '../state/rewinder.ts';
import type { Login } from '../state/store.ts';

interface Kind {
  locate(url: URL): Promise<Location>;
  readonly rewind: OpenRewinder;
  admit?(url: URL, login: Login): Promise<void>;
  applyRowSecurity?(url: URL, login: Login): Promise<void>;
  renew(url: URL, login: Login, dump?: string): Promise<void>;
  execute?(url: URL, statements: readonly string[]): Promise<void>;
  readonly lockRows?: typeof openRowLocks;
}

const kinds: Partial<Record<CallProtocol, Kind>> = {
  postgres: {
    locate: locatePostgres,
    rewind: rewindPostgres,
    admit: admitToPostgres,
    applyRowSecurity,
    renew: renewPostgres,
    execute: executeInPostgres,
    lockRows: openRowLocks,
  },
  mysql: { locate: locateMysql, rewind: rewindMysql, admit: admitToMysql, renew: renewMysql },
  mongodb: {
    locate: async (url) => (await import('../mongodb/location.ts')).locateMongodb(url),
    rewind: async (url, mirror) => (await import('../mongodb/rewinder.ts')).rewindMongodb(url, mirror),
    renew: async (url) => (await import('../mongodb/renew.ts')).renewMongodb(url),
  },
  redis: { locate: locateRedis, rewind: rewindRedis, renew: renewRedis },
};

/** A server that has shown its data to lie in a place of the run. */
export interface OwnStore {
  openRewinder(mirror: Mirror): Promise<Rewinder>;
  /** Creates the database of a login, and in PostgreSQL its role, where they are missing. */
  admit(login: Login): Promise<void>;
  /** Where several roles have logged in, one may have protected a table since the login of another. */
  applyRowSecurity(): Promise<void>;
  /** Empties the database of a login, or all of Redis or MongoDB. @param dump of its new roles and content */
  renew(login: Login, dump?: string): Promise<void>;
  /** Only PostgreSQL runs them, in its first database. */
  execute(statements: readonly string[]): Promise<void>;
  /** Only PostgreSQL has them. Undefined: no table of this name has a row with this primary key. */
  openRowLocks(database: string | undefined, table: string, key: string): Promise<RowLocks | undefined>;
}

/** The only way to a rewinder. @throws Error in one line, where the server gives no proof */
export async function verifyOwnership(protocol: CallProtocol, url: URL, place: OwnPlace): Promise<OwnStore> {
  const { locate, rewind, admit, applyRowSecurity, renew, execute, lockRows } = kinds[protocol]!;
  const why = await whyNotIn(place, () => locate(url));
  if (why !== undefined) throw new Error(why);
  /** The latest of each role. */
  const logins = new Map<string, Login>();
  return {
    openRewinder: (mirror) => rewind(url, mirror),
    async admit(login) {
      if (login.user && login.database) logins.set(login.user, login);
      await admit?.(url, login);
    },
    async applyRowSecurity() {
      if (logins.size > 1) for (const login of logins.values()) await applyRowSecurity?.(url, login);
    },
    renew: (login, dump) => renew(url, login, dump),
    execute: async (statements) => execute?.(url, statements),
    openRowLocks: async (database, table, key) => lockRows?.(url, database, table, key),
  };
}
