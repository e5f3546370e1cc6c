// The arguments of a call: as the tool shows them, and as each case gets them.

import { types } from 'node:util';
import { quietly } from '../../quietly.ts';
import type { Internal } from '../hooks/wrap.ts';

const MOST_DEPTH = 5;
const MOST_BYTES = 16 * 1024;

/** True for an object literal, also in the realm in which Jest runs the tests. */
function isPlain(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return false;
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Copies arrays and plain objects. `leaf` gives the stand-in for any other value. No getter runs. */
function mapped(value: unknown, leaf: (one: Internal) => unknown, depth = MOST_DEPTH): unknown {
  if (depth === 0 || !(Array.isArray(value) || isPlain(value))) return leaf(value);
  // The prototype belongs to the realm of the tests.
  const copy = Object.setPrototypeOf(Array.isArray(value) ? [] : {}, Object.getPrototypeOf(value));
  for (const key of Reflect.ownKeys(value)) {
    const property = Object.getOwnPropertyDescriptor(value, key)!;
    const own = 'value' in property && { value: mapped(property.value, leaf, depth - 1) };
    Object.defineProperty(copy, key, { ...property, ...own });
  }
  return copy;
}

/** A call may change its arguments. */
export const copyOf = <Value>(value: Value, depth = MOST_DEPTH): Value => mapped(value, (one) => one, depth) as Value;

/** A copy in which the rows of Sequelize and Mongoose are read again, as a second worker would read them. */
export async function ownCopyOf<Value>(value: Value): Promise<Value> {
  const rows = new Map<Internal, unknown>();
  mapped(value, (one) => isRow(one) && rows.set(one, one));
  for (const row of rows.keys()) {
    const model = row.constructor;
    const fresh = await (row.$__
      ? model.findById(row._id)
      : model.findOne({ where: row.where(), include: row._options.include }));
    if (fresh === null) throw new RangeError('the row of the call is gone');
    rows.set(row, fresh);
  }
  return mapped(value, (one) => rows.get(one) ?? one) as Value;
}

export function isRow(value: Internal): boolean {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return false;
  const isOfMongoose = value.$__ !== undefined && value.isNew === false && 'findById' in value.constructor;
  return isOfMongoose || (value.isNewRecord === false && value.dataValues !== undefined);
}

/** JSON in which any object but a plain one is only named. */
export function jsonOf(value: unknown): string {
  const shown = (one: Internal): unknown => {
    if (typeof one === 'bigint' || types.isDate(one)) return types.isDate(one) ? one.toJSON() : String(one);
    if (typeof one !== 'function' && (typeof one !== 'object' || one === null)) return one;
    return `<${(!types.isProxy(one) && one.constructor?.name) || 'object'}>`;
  };
  const text = quietly(() => JSON.stringify(mapped(value, shown))) ?? '{}';
  return text.length > MOST_BYTES ? '{}' : text;
}

/** The arguments by the names of their parameters, by which the tool masks a password. A text without a name stays hidden. */
export function namedArguments(callee: object, args: readonly unknown[]): Record<string, unknown> {
  const [, list = ''] = /^[^(=]*\(([^)]*)\)/.exec(Function.prototype.toString.call(callee)) ?? [];
  const names = list
    .replace(/\{[^}]*\}|\[[^\]]*\]/g, '')
    .split(',')
    .map((one) => /^\s*([\w$]+)/.exec(one)?.[1]);
  return Object.fromEntries(
    args.map((value, place) => [names[place] ?? place + 1, names[place] || typeof value !== 'string' ? value : '…']),
  );
}
