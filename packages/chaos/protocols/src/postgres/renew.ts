import type { Login } from '../state/store.ts';
import { admitToPostgres } from './admit.ts';
import { connectTo } from './databases.ts';

const SCHEMAS = `select nspname from pg_namespace where nspname !~ '^pg_' and nspname <> 'information_schema'`;
/** A dump names these before its first object: a command of psql, and settings that an older server may not know. */
const FOR_PSQL = /^\\(un)?restrict \w+$|^SET \w+_timeout = 0;$/gm;

/** The schemas go and the database stays, since clients of an earlier container may still be connected. */
export async function renewPostgres(url: URL, login: Login, dump = ''): Promise<void> {
  await admitToPostgres(url, login);
  const client = await connectTo(url, login.database);
  try {
    for (const { nspname } of (await client.query(SCHEMAS)).rows)
      await client.query(`drop schema if exists ${client.escapeIdentifier(nspname)} cascade`);
    await client.query('create schema public; grant all on schema public to public');
    await client.query(dump.replace(FOR_PSQL, ''));
  } finally {
    await client.end();
  }
}

/** One by one, since no transaction may copy or drop a database. */
export async function executeInPostgres(url: URL, statements: readonly string[]): Promise<void> {
  const client = await connectTo(url);
  try {
    for (const statement of statements) await client.query(statement);
  } finally {
    await client.end();
  }
}
