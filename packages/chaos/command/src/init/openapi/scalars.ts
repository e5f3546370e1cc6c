import RandExp from 'randexp';
import { listOf, stringOf, within } from '../parse.ts';
import type { Schema } from './schema.ts';
import { Template, VALUE } from './text.ts';

export const PASSWORD = 'Chaos-test-42!';
/** Has the length and the alphabet of `{value}`. */
const LIKE_VALUE = 'qcdd65a6a1183fv1';
const LONGEST_TEXT = 500;

const formats = new Map([
  ['date', '2024-01-15'],
  ['date-time', '2024-01-15T12:00:00Z'],
  ['time', '12:00:00'],
  ['duration', 'PT1H'],
  ['decimal', '1'],
  ['ipv4', '127.0.0.1'],
  ['ipv6', '::1'],
  ['hostname', 'example.invalid'],
  ['byte', 'dGVzdA=='],
  ['password', PASSWORD],
  ['color', '#00aabb'],
  ['currency', 'USD'],
]);

const numeric = /(^|_)(price|amount|total|cost|fee|balance|quantity)$/;

/** Many documents show a format only in the name of the field. */
function formatOf(name: string, { format }: Schema): string {
  const words = name.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toLowerCase();
  const [, last = ''] =
    /(?:^|_)(email|ur[li]|date|color|uuid|currency)$/.exec(words.replace('currency_code', 'currency')) ?? [];
  const named = /password/.test(words) ? 'password' : numeric.test(words) ? 'decimal' : last;
  return (format !== 'string' && stringOf(format)) || named;
}

const currencies: ReadonlySet<string> = new Set(Intl.supportedValuesOf('currency'));

/** An example that is a number, an amount, a date or a currency shows rules that the schema does not state. */
const isCoded = (example: unknown): boolean =>
  String(example)
    .split(' ')
    .every((word) => currencies.has(word) || /^[-+\p{Sc}]?\d[\d.,:/TZ+-]*[%\p{Sc}]?$|^\p{Sc}$/u.test(word));

const examplesOf = (schema: Schema): readonly unknown[] => [schema.example, listOf(schema.examples)[0], schema.default];

export const hasCodedExample = (schema: Schema): boolean => examplesOf(schema).some(isCoded);

const numberOf = (value: unknown, otherwise: number): number => (typeof value === 'number' ? value : otherwise);

/** A failure is remembered, so that an endless pattern costs its timeout once. */
const unusable = new Set<string>();
function withPattern<Result>(pattern: string, use: (form: RegExp) => Result): Result | undefined {
  if (unusable.has(pattern)) return undefined;
  try {
    return within(500, () => use(new RegExp(pattern, pattern.includes('\\p{') ? 'u' : '')));
  } catch {
    unusable.add(pattern);
    return undefined;
  }
}

const fits = (text: string, { minLength, maxLength, pattern }: Schema): boolean =>
  text.length >= numberOf(minLength, 0) &&
  text.length <= Math.min(numberOf(maxLength, LONGEST_TEXT), LONGEST_TEXT) &&
  (typeof pattern !== 'string' || withPattern(pattern, (form) => form.test(text)) === true);

/** A text with `{value}` that the field takes, if there is one. */
export function uniqueTextFor(name: string, schema: Schema): Template | undefined {
  if (schema.type !== 'string' || schema.enum !== undefined || schema.const !== undefined) return undefined;
  if (hasCodedExample(schema)) return undefined;
  const format = formatOf(name, schema);
  const padding = 'x'.repeat(Math.max(0, Math.min(numberOf(schema.minLength, 0), LONGEST_TEXT) - LIKE_VALUE.length));
  const text =
    (format === '' && `{value}${padding}`) ||
    (format === 'email' && '{value}@example.com') ||
    (/^ur[li]$/.test(format) && 'https://example.invalid/{value}');
  if (!text || !fits(text.replace('{value}', LIKE_VALUE), schema)) return undefined;
  return text === VALUE.text ? VALUE : new Template(text);
}

/** Undefined where no value was found that the schema takes. */
export function scalarFor(name: string, schema: Schema): unknown {
  const format = formatOf(name, schema);
  if (format.startsWith('uuid')) return new Template('{uuid}');
  // An application may call or mail the address of an example.
  const address = /^(email|ur[li])$/.test(format) ? uniqueTextFor(name, schema) : undefined;
  if (address !== undefined) return address;
  const given = [schema.const, ...examplesOf(schema), ...listOf(schema.enum)].find(
    (one) => one !== undefined && typeof one !== 'object' && one !== '' && String(one).length <= LONGEST_TEXT,
  );
  if (given !== undefined) return schema.type === 'string' ? String(given) : given;
  if (schema.type === 'boolean') return false;
  if (schema.type === 'integer' || schema.type === 'number') return numberFor(schema);
  const length = Math.min(numberOf(schema.minLength, 1), LONGEST_TEXT);
  const word = 'test'.padEnd(length, 'x').slice(0, numberOf(schema.maxLength, LONGEST_TEXT));
  const plain = [formats.get(format) ?? word, '1'.repeat(Math.max(1, length))].find((text) => fits(text, schema));
  if (plain !== undefined) return plain;
  const generated = withPattern(stringOf(schema.pattern), (form) =>
    Object.assign(new RandExp(form), { randInt: (from: number, to: number) => Math.min(from + length, to) }).gen(),
  );
  return generated && fits(generated, schema) ? generated : undefined;
}

function numberFor({ type, minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf }: Schema): number {
  const step = numberOf(multipleOf, 1) || 1;
  const low = numberOf(exclusiveMinimum, numberOf(minimum, -Infinity));
  const high = numberOf(exclusiveMaximum, numberOf(maximum, Infinity));
  const candidates = [1, Math.floor(low / step) + 1, Math.ceil(high / step) - 1].map((count) => count * step);
  const inside = candidates.find((one) => one > low && one < high);
  const isLowExcluded = exclusiveMinimum !== undefined && exclusiveMinimum !== false;
  return inside ?? (type === 'number' ? (low + high) / 2 : isLowExcluded ? high : low);
}
