import { KEYLESS } from '@qflow/protocols/readers';
import { jsonIn } from '../http/message.ts';
import { type Change, lastRowOf } from '../state/stores.ts';
import { uuidsIn } from './generated.ts';

// An amount is a number that is no key. Only the schema and the values tell which numbers are keys, and never a name.
//
// The row `{id: 7, wallet: 1, cents: 60}` has the key 7 and a foreign key 1. So its amount is 60, whatever its columns are called.

export const isNumber = (text = ''): boolean => /^-?\d+(\.\d+)?$/.test(text);

/** The numbers in the key of a row, and the values of its foreign keys. */
export function keysOf(change: Change): readonly string[] {
  const { key, references = [] } = change;
  const own = key.startsWith(KEYLESS) || uuidsIn(key).length > 0 ? [] : (key.match(/\b\d+\b/g) ?? []);
  const row = references.length > 0 ? jsonIn(lastRowOf(change)) : undefined;
  return [...own, ...references.flatMap((column) => row?.[column] ?? []).map(String)];
}

/** The numbers that are left once each key has taken one. So `{id: 1, quantity: 1}` keeps its quantity. */
export function withoutKeys(numbers: readonly string[], keys: readonly string[]): readonly string[] {
  const left = [...keys];
  return numbers.filter((one) => !left.includes(one) || left.splice(left.indexOf(one), 1).length === 0);
}
