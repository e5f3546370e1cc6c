import type { Login } from '../state/store.ts';
import { admitToPostgres } from './admit.ts';
import { connectTo } from './databases.ts';
import { restoreRoles } from './roles.ts';

const SCHEMAS = `select nspname from pg_namespace where nspname !~ '^pg_' and nspname <> 'information_schema'`;
/** A dump names these before its first object: a command of psql, and settings that an older server may not know. */
const FOR_PSQL = /^\\(un)?restrict \w+$|^SET \w+_timeout = 0;$/gm;
const END_OF_ROLES = /^-- PostgreSQL database cluster dump complete$/m;

/** The schemas go and the database stays, since clients of an earlier container may still be connected. @param dump of the roles, and then of the database */
export async function renewPostgres(url: URL, login: Login, dump = ''): Promise<void> {
  await admitToPostgres(url, login);
  const client = await connectTo(url, login.database);
  try {
    for (const { nspname } of (await client.query(SCHEMAS)).rows)
      await client.query(`drop schema if exists ${client.escapeIdentifier(nspname)} cascade`);
    await client.query('create schema public; grant all on schema public to public');
    const end = Math.max(0, dump.search(END_OF_ROLES));
    if (end > 0) await restoreRoles(client, dump.slice(0, end));
    await client.query(dump.slice(end).replace(FOR_PSQL, ''));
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
