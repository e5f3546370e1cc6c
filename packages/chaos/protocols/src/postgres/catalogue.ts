import type { Client } from 'pg';
import { DEFINING } from './definitions.ts';

const OF_TABLES = [
  'pg_class where oid >= 16384',
  'pg_attribute where attrelid >= 16384 and attnum > 0',
  'pg_namespace',
];
const stampOf = (sources: readonly string[], hasLargeObjects: string): string =>
  `select concat_ws(' ', found, ${sources.map((rows) => `(select sum(hashtext(xmin::text)) from ${rows})`)}) as stamp,
    found as "hasLargeObjects" from (select ${hasLargeObjects} as found) objects`;
const STAMP = stampOf(OF_TABLES, 'false');
const EXACT_STAMP = stampOf([...OF_TABLES, ...DEFINING], 'exists (select from pg_largeobject_metadata)');
const FOREIGN = `select c.oid::text as id, c.oid::regclass::text as relation, array[nspname || '.' || relname,
    case when not exists (select from pg_class other where other.relname = c.relname and relkind <> 'f') then relname::text end] as names
  from pg_class c join pg_namespace n on n.oid = relnamespace where relkind = 'f'`;

export interface Catalogue {
  /** Changes with each table or column, and is far quicker than their list. An exact one changes with each definition. */
  readonly stamp: string;
  /** Only an exact reading tells. */
  readonly hasLargeObjects: boolean;
  /** In a call, each of `names` can mean no other table. */
  readonly foreignTables: readonly {
    readonly id: string;
    readonly relation: string;
    readonly names: readonly (string | null)[];
  }[];
}

export const noCatalogue: Catalogue = { stamp: '', hasLargeObjects: false, foreignTables: [] };

/** Resolves with the known one while nothing has changed. */
export async function catalogueOf(
  client: Client,
  known: Catalogue,
  { isDirect, isExact }: { readonly isDirect: boolean; readonly isExact: boolean },
): Promise<Catalogue> {
  const [now] = (await client.query({ text: isExact ? EXACT_STAMP : STAMP, ...(isDirect && { name: 'stamp' }) })).rows;
  return now.stamp === known.stamp ? known : { foreignTables: (await client.query(FOREIGN)).rows, ...now };
}
