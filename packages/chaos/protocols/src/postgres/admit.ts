import type { Login } from '../state/store.ts';
import { connectTo } from './databases.ts';
import { applyRowSecurity, createMissingRole, isAssumedSuperuser } from './roles.ts';

export async function admitToPostgres(url: URL, { user, database }: Login): Promise<void> {
  const client = await connectTo(url);
  try {
    if (user) await createMissingRole(client, user);
    if (database && !(await client.query('select from pg_database where datname = $1', [database])).rowCount) {
      const owner = user ? `owner ${client.escapeIdentifier(user)}` : '';
      await client.query(`create database ${client.escapeIdentifier(database)} ${owner}`);
    }
    if (user && (await isAssumedSuperuser(client, user))) await applyRowSecurity(url, { user, database });
  } finally {
    await client.end();
  }
}
