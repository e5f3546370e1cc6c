import type { CallProtocol } from '@qflow/core';
import { admitToMysql } from '../mysql/admit.ts';
import { locateMysql } from '../mysql/location.ts';
import { rewindMysql } from '../mysql/rewinder.ts';
import { admitToPostgres } from '../postgres/admit.ts';
import { locatePostgres } from '../postgres/location.ts';
import { rewindPostgres } from '../postgres/rewinder.ts';
import { locateRedis } from '../redis/location.ts';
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
}

const kinds: Partial<Record<CallProtocol, Kind>> = {
  postgres: { locate: locatePostgres, rewind: rewindPostgres, admit: admitToPostgres },
  mysql: { locate: locateMysql, rewind: rewindMysql, admit: admitToMysql },
  mongodb: {
    locate: async (url) => (await import('../mongodb/location.ts')).locateMongodb(url),
    rewind: async (url, mirror) => (await import('../mongodb/rewinder.ts')).rewindMongodb(url, mirror),
  },
  redis: { locate: locateRedis, rewind: rewindRedis },
};

/** A server that has shown its data to lie in a place of the run. */
export interface OwnStore {
  openRewinder(mirror: Mirror): Promise<Rewinder>;
  /** Creates the database of a login, and in PostgreSQL its role, where they are missing. */
  admit(login: Login): Promise<void>;
}

/** The only way to a rewinder. @throws Error in one line, where the server gives no proof */
export async function verifyOwnership(protocol: CallProtocol, url: URL, place: OwnPlace): Promise<OwnStore> {
  const { locate, rewind, admit } = kinds[protocol]!;
  const why = await whyNotIn(place, () => locate(url));
  if (why !== undefined) throw new Error(why);
  return { openRewinder: (mirror) => rewind(url, mirror), admit: async (login) => admit?.(url, login) };
}
