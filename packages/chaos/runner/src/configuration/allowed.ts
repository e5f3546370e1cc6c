import * as z from 'zod';
import type { Path } from './document.ts';

/** The parts of a JSON Schema that say what a value may be. */
interface Shape {
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number;
  readonly minLength?: number;
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly additionalProperties?: Shape | boolean;
  readonly items?: Shape;
  readonly prefixItems?: readonly Shape[];
  readonly anyOf?: readonly Shape[];
  readonly oneOf?: readonly Shape[];
}

/** What a schema allows at a place, in words that follow "must be"; null where it does not say. */
export function allowedAt(schema: z.ZodType, path: Path, said: unknown): string | null {
  const shapes = shapesAt(schema, path, said);
  const words = shapes.map(inWords);
  if (words.length === 0 || words.includes(null)) return null;
  const values = shapes.flatMap((shape) => (shape.const === undefined ? [] : [String(shape.const)]));
  return values.length === shapes.length ? oneOf(values) : [...new Set(words)].join(', or ');
}

/** The names of all settings that a schema knows at a place. */
export const namesAt = (schema: z.ZodType, path: Path, said: unknown): readonly string[] => [
  ...new Set(shapesAt(schema, path, said).flatMap(({ properties = {} }) => Object.keys(properties))),
];

function shapesAt(schema: z.ZodType, path: Path, said: unknown): readonly Shape[] {
  let shapes = optionsFor(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }) as Shape, said);
  let value = said;
  for (const part of path) {
    value = (value as Readonly<Record<string | number, unknown>> | null | undefined)?.[part];
    shapes = shapes.flatMap((shape) => partOf(shape, part)).flatMap((shape) => optionsFor(shape, value));
  }
  return shapes;
}

/** Of several shapes those whose fixed values the value has, or all where it has none of them. */
function optionsFor(shape: Shape, value: unknown): readonly Shape[] {
  const options = shape.oneOf ?? shape.anyOf;
  if (options === undefined) return [shape];
  const fits = ({ properties = {} }: Shape): boolean =>
    Object.entries(properties).every(([name, { const: fixed }]) => {
      return fixed === undefined || (value as Readonly<Record<string, unknown>> | null)?.[name] === fixed;
    });
  const fitting = options.filter(fits);
  return fitting.length > 0 ? fitting : options;
}

function partOf(shape: Shape, part: string | number): readonly Shape[] {
  const { properties, additionalProperties: others, prefixItems, items } = shape;
  const found =
    typeof part === 'number'
      ? (prefixItems?.[part] ?? items)
      : (properties?.[part] ?? (typeof others === 'object' ? others : undefined));
  return found === undefined ? [] : [found];
}

function inWords(shape: Shape): string | null {
  const { type, enum: values, properties, minLength = 0 } = shape;
  if (shape.const !== undefined) return String(shape.const);
  if (values !== undefined) return oneOf(values.map(String));
  switch (type) {
    case 'boolean':
      return 'true or false';
    case 'string':
      return minLength > 0 ? 'a text that is not empty' : 'a text';
    case 'number':
    case 'integer':
      return `${type === 'integer' ? 'a whole number' : 'a number'}${bounds(shape)}`;
    case 'array':
      return shape.prefixItems === undefined ? 'a list, such as [a, b]' : 'a list that begins with a program';
    case 'object':
      return properties === undefined
        ? 'names with their values'
        : `settings by name, of ${Object.keys(properties).join(', ')}`;
    default:
      return null;
  }
}

/** Bounds that only say what a number can hold say nothing. */
function bounds({
  minimum = Number.NEGATIVE_INFINITY,
  maximum = Number.POSITIVE_INFINITY,
  exclusiveMinimum,
}: Shape): string {
  const isBound = (bound: number): boolean => Math.abs(bound) < Number.MAX_SAFE_INTEGER;
  const to = isBound(maximum) ? ` to ${maximum}` : '';
  if (exclusiveMinimum !== undefined) return ` above ${exclusiveMinimum}${to === '' ? '' : `, up${to}`}`;
  if (!isBound(minimum)) return to === '' ? '' : ` up${to}`;
  return to === '' ? ` from ${minimum} on` : ` from ${minimum}${to}`;
}

const oneOf = (values: readonly string[]): string => `one of ${values.join(', ')}`;
