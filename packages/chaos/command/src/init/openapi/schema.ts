import { type Fields, fieldsOf, listOf, stringOf } from '../parse.ts';

/** A JSON Schema with its `allOf` merged, and with the first of its alternatives. */
export interface Schema extends Fields {
  /** Empty where the document tells none. */
  readonly type: string;
  readonly properties: Fields;
  readonly required: readonly unknown[];
}

export type FieldPath = readonly string[];

export function schemaOf(said: unknown): Schema {
  // The set grows while it is walked, and takes each part of a cycle once.
  const parts = new Set([fieldsOf(said)]);
  for (const { allOf, oneOf, anyOf } of parts) {
    const alternative = listOf(oneOf ?? anyOf).find((one) => fieldsOf(one).type !== 'null');
    for (const part of [...listOf(allOf), alternative]) if (part) parts.add(fieldsOf(part));
  }
  const merged = Object.fromEntries([...parts].reverse().flatMap(Object.entries));
  const properties = Object.fromEntries([...parts].flatMap((part) => Object.entries(fieldsOf(part.properties))));
  const type = stringOf([merged.type].flat().find((one) => one !== 'null'));
  return {
    ...merged,
    type: type || (merged.properties ? 'object' : merged.items ? 'array' : ''),
    properties,
    required: [...parts].flatMap((part) => listOf(part.required)),
  };
}

export const propertiesOf = ({ properties }: Schema): readonly (readonly [string, Schema])[] =>
  Object.entries(properties).map(([name, said]) => [name, schemaOf(said)]);

export const isScalar = ({ type }: Schema): boolean => type !== 'object' && type !== 'array';

/** The schema of an example, for documents that have nothing else. */
export function schemaFrom(example: unknown, depth = 0): Fields {
  if (Array.isArray(example)) return { type: 'array', example };
  if (typeof example !== 'object' || example === null || depth > 2) return { type: typeof example, example };
  const entries = Object.entries(example).slice(0, 40);
  const properties = Object.fromEntries(entries.map(([name, part]) => [name, schemaFrom(part, depth + 1)]));
  return { properties, required: Object.keys(properties) };
}

/** The record inside envelopes such as `{ data: … }` or `{ article: … }`, and the way to it. */
export function unwrapped(schema: Schema, noun: string, path: FieldPath = []): { record: Schema; path: FieldPath } {
  const all = propertiesOf(schema);
  const hasOwnFields = all.some(([name]) => /^(_?id|uuid|name|title)$/i.test(name));
  const inner = all.find(
    ([name, { type }]) =>
      type === 'object' && (all.length === 1 || ['data', 'result', 'item', bare(noun)].includes(bare(name))),
  );
  if (inner === undefined || hasOwnFields || path.length > 1) return { record: schema, path };
  return unwrapped(inner[1], noun, [...path, inner[0]]);
}

/** Makes `pet_type`, `petType` and `pet-type` equal. */
export const bare = (name: string): string => name.toLowerCase().replace(/[^a-z\d]/g, '');

/** The schema of a field, with its part of the record's example. */
export function propertyOf(record: Schema, name: string): Schema {
  const examples = fieldsOf(record.example ?? listOf(record.examples)[0]);
  const own = schemaOf(record.properties[name]);
  return Object.hasOwn(examples, name) ? { ...own, example: examples[name] } : own;
}
