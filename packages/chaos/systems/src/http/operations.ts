import * as z from 'zod';
import { applicationPromises } from './promises.ts';
import { headersSchema, request, responseKeys } from './request-schemas.ts';
import { allHolesOf, type RequestTemplate, sourceOf } from './request-template.ts';
import { either } from './schema-parts.ts';

const whole = z.strictObject({
  write: request('POST /cards {"name": {value}}'),
  read: request('GET /cards/{card.id}').optional(),
  /** An operation that comes first on the item, although no placeholder names it. */
  after: z.string('must be the name of an operation').optional(),
  headers: headersSchema.optional(),
  ...responseKeys,
  becomes: applicationPromises.becomes,
  once: applicationPromises.once,
});

export type WrittenOperation = z.output<typeof whole>;

const MOST_OPERATIONS = 64;

export const operationsSchema = z
  .record(
    z.string(),
    either(
      (said) => typeof said === 'object' && said !== null,
      whole,
      request('DELETE /cards/{card.id}').transform((write): WrittenOperation => ({ write })),
    ),
    'must be names with their requests, as in { close: "DELETE /cards/{card.id}" }',
  )
  .refine((all) => Object.keys(all).length <= MOST_OPERATIONS, `must be at most ${MOST_OPERATIONS} operations`);

/** The keys of a description that its operations follow from. */
export interface OperationKeys extends Pick<WrittenOperation, keyof typeof responseKeys | 'read'> {
  readonly write?: RequestTemplate | undefined;
  readonly operations?: Readonly<Record<string, WrittenOperation>> | undefined;
  readonly promises?: Pick<WrittenOperation, 'becomes' | 'once'> | undefined;
}

/**
 * All operations by name, with the target's keys as their defaults. Top-level `write` and `read` are the operation `write`. The
 * target's `becomes` and `once` are about that one, or else about each operation with a read of its own.
 */
export function operationsOf(keys: OperationKeys): ReadonlyMap<string, WrittenOperation> {
  const { write, read, operations = {}, nothing, valueAt, acknowledged, refused, retried, stores } = keys;
  const defaults = { nothing, valueAt, acknowledged, refused, retried, stores };
  const promises = { becomes: keys.promises?.becomes, once: keys.promises?.once };
  const named = Object.entries(operations).map(([name, { headers, ...own }]): [string, WrittenOperation] => [
    name,
    {
      ...defaults,
      ...(write === undefined && own.read !== undefined && promises),
      ...own,
      write: { ...own.write, headers },
      read: own.read && { ...own.read, headers: headers && withoutConditions(headers) },
    },
  ]);
  return new Map([
    ...(write === undefined ? [] : [['write', { ...defaults, ...promises, write, read }] as const]),
    ...named,
  ]);
}

/** The condition of a write, such as If-Match or x-goog-if-generation-match, would give its read a 304 or a 412. */
const withoutConditions = (headers: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !/(^|-)if(-|$)/i.test(name)));

/** The other operations that one names, in the order of their mention. */
export function parentsOf(name: string, all: ReadonlyMap<string, WrittenOperation>): readonly string[] {
  const { write, read, once, after = [] } = all.get(name)!;
  const sources = [write, read, once?.ask].flatMap(allHolesOf).map(sourceOf).concat(after);
  return [...new Set(sources)].filter((source) => source !== name && all.has(source));
}

/** The operations that a use of this one needs, in order, and then itself. @throws Circle */
export function chainOf(name: string, all: ReadonlyMap<string, WrittenOperation>): readonly string[] {
  const chain = new Set<string>();
  function visit(one: string, way: readonly string[]): void {
    if (way.includes(one)) throw new Circle([...way.slice(way.indexOf(one)), one].join(' → '));
    if (chain.has(one)) return;
    for (const parent of parentsOf(one, all)) visit(parent, [...way, one]);
    chain.add(one);
  }
  visit(name, []);
  return [...chain];
}

export class Circle extends Error {
  override readonly name = 'Circle';
}

/** The value of each write of an item ends with one digit, its place in the chain. */
export const LONGEST_CHAIN = 9;
