/**
 * Gives the roles of a project's tests their rights.
 *
 * A role that the tests create has the rights that they give it. But most roles exist before the tests begin, and nothing tells their
 * rights. The tool creates such a role as a superuser, as the official image does with POSTGRES_USER. A superuser bypasses row security.
 * So the role loses that attribute once its database protects the table of another role: when `postgres` enables row security on
 * `notes`, the policies are meant for `notes_app`.
 */
import type { Client } from 'pg';
import type { Login } from '../state/store.ts';
import { connectTo } from './databases.ts';

/** The comment on such a role. It stays with each copy of the server's data. */
const ASSUMED = 'superuser by qflow-chaos';
const IS_ASSUMED = `shobj_description(oid, 'pg_authid') is not distinct from '${ASSUMED}'`;
const PROTECTED_FROM = `select from pg_class where relrowsecurity and pg_get_userbyid(relowner) <> $1 limit 1`;
/** These stand for the grants of an init script. They bypass no policy, and exist since PostgreSQL 14. */
const DATA_ROLES = `select rolname from pg_roles where rolname in ('pg_read_all_data', 'pg_write_all_data')`;
const UNKNOWN_DATABASE = '3D000';

const hasRow = async (client: Client, text: string, name: string): Promise<boolean> =>
  (await client.query(text, [name])).rowCount !== 0;

export async function createMissingRole(client: Client, user: string): Promise<void> {
  if (await hasRow(client, 'select from pg_roles where rolname = $1', user)) return;
  const role = client.escapeIdentifier(user);
  await client.query(`create role ${role} login superuser; comment on role ${role} is '${ASSUMED}'`);
}

export const isAssumedSuperuser = (client: Client, user: string): Promise<boolean> =>
  hasRow(client, `select from pg_roles where rolname = $1 and rolsuper and ${IS_ASSUMED}`, user);

/** It also holds for the open sessions of that role. */
export async function applyRowSecurity(url: URL, { user, database }: Login): Promise<void> {
  if (!user || !database) return;
  const client = await connectTo(url, database).catch((thrown) =>
    thrown.code === UNKNOWN_DATABASE ? undefined : Promise.reject(thrown),
  );
  if (client === undefined) return;
  try {
    if (!(await isAssumedSuperuser(client, user)) || !(await hasRow(client, PROTECTED_FROM, user))) return;
    const role = client.escapeIdentifier(user);
    await client.query(`alter role ${role} nosuperuser createdb createrole`);
    for (const { rolname } of (await client.query(DATA_ROLES)).rows) await client.query(`grant ${rolname} to ${role}`);
  } finally {
    await client.end();
  }
}

/** A line of `pg_dumpall --roles-only` that makes a role, or gives it attributes, settings or members. */
const ROLE_STATEMENT = /^(?:CREATE ROLE|ALTER ROLE|GRANT) .*;$/gm;
/** Servers differ in the options of a membership, and in who may grant one. */
const GRANT_DETAILS = /,? (?:WITH )?(?:INHERIT|SET) (?:TRUE|FALSE)| GRANTED BY .*(?=;$)/g;
const OF_TESTS = `select oid::regrole::text as role from pg_roles where oid >= 16384 and not ${IS_ASSUMED}`;

/** Replaces the roles of an earlier container by those of this dump. @param client of the emptied database */
export async function restoreRoles(client: Client, dump: string): Promise<void> {
  // A role with objects in another database belongs to a container that may still run.
  for (const { role } of (await client.query(OF_TESTS)).rows)
    await client.query(`drop owned by ${role}; drop role ${role}`).catch(() => undefined);

  for (const statement of dump.match(ROLE_STATEMENT) ?? []) {
    // The tool itself logs in as postgres.
    if (/^(CREATE|ALTER) ROLE postgres[ ;]/.test(statement)) continue;
    const [, role] = /^CREATE ROLE (.*);$/.exec(statement) ?? [];
    if (role === undefined) await client.query(statement.replace(GRANT_DETAILS, ''));
    else if (await hasRow(client, 'select where to_regrole($1) is null', role)) await client.query(statement);
    else await client.query(`comment on role ${role} is null`);
  }
}
