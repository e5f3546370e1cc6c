import { unescape as decode } from 'node:querystring';
import { protocols } from '@qflow/protocols';

/** The placeholders that a database has beside its address, as in `{db.user}`. */
export const DATABASE_PARTS = ['user', 'name', 'jdbc'];

const schemes = new Map(protocols.flatMap((one) => Object.entries(one.schemes)));

/** The values of these placeholders, as far as the URL has them. */
export function databasePartsOf(url: string): ReadonlyMap<string, string> {
  const { protocol, username, host, pathname, search } = new URL(url);
  const driver = schemes.get(protocol.replace(/[+:].*/, ''))?.jdbc;
  const parts = {
    user: decode(username),
    name: decode(pathname.slice(1)),
    jdbc: driver === undefined ? '' : `jdbc:${driver}://${host}${pathname || '/'}${search}`,
  };
  return new Map(Object.entries(parts).filter(([, value]) => value !== ''));
}
