import type { Login } from '../state/store.ts';
import { connectTo } from './databases.ts';

export async function admitToPostgres(url: URL, { user, database }: Login): Promise<void> {
  const client = await connectTo(url);
  const lacks = async (rows: string, name: string) =>
    !(await client.query(`select from ${rows} = $1`, [name])).rowCount;
  try {
    if (user && (await lacks('pg_roles where rolname', user)))
      await client.query(`create role ${client.escapeIdentifier(user)} login superuser`);
    if (database && (await lacks('pg_database where datname', database)))
      await client.query(`create database ${client.escapeIdentifier(database)}`);
  } finally {
    await client.end();
  }
}
