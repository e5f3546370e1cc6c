import { type Document, MongoClient } from 'mongodb';
import { loginOf, QUERY_TIMEOUT_MS } from '../state/store.ts';

const UNAUTHORIZED = 13;
const AUTHENTICATION_FAILED = 18;
export const NAMESPACE_NOT_FOUND = 26;

export const hasCode = (thrown: unknown, code: number): boolean => (thrown as { code?: unknown }).code === code;

/** A handler for a command that the account may not run. */
export const unlessUnauthorized = (thrown: unknown): Promise<undefined> =>
  hasCode(thrown, UNAUTHORIZED) ? Promise.resolve(undefined) : Promise.reject(thrown);

/** Connects to this one server, whatever other members it names. */
export async function connectTo(url: URL): Promise<MongoClient> {
  const { user: username, password, database } = loginOf(url);
  async function logIn(authSource: string): Promise<MongoClient> {
    const client = new MongoClient(`mongodb://${url.host}`, {
      directConnection: true,
      serverMonitoringMode: 'poll',
      serverSelectionTimeoutMS: QUERY_TIMEOUT_MS,
      socketTimeoutMS: QUERY_TIMEOUT_MS,
      ...(username && { auth: { username, password }, authSource }),
    });
    return client.connect().catch((thrown) => client.close().then(() => Promise.reject(thrown)));
  }
  // An image creates its account in "admin", whatever database the application uses.
  return logIn(url.searchParams.get('authSource') || database || 'admin').catch((thrown) =>
    hasCode(thrown, AUTHENTICATION_FAILED) ? logIn('admin') : Promise.reject(thrown),
  );
}

/** The operations, idle sessions and idle cursors that match, of all accounts that this one may see. */
export async function currentOperations(client: MongoClient, $match: Document): Promise<readonly Document[]> {
  const list = (allUsers: boolean) =>
    client
      .db('admin')
      .aggregate([{ $currentOp: { allUsers, idleSessions: true, idleCursors: true } }, { $match }])
      .toArray();
  return (await list(true).catch(unlessUnauthorized)) ?? list(false);
}
