import { listOf } from '../parse.ts';
import { FORM, JSON_TYPE, parameterPattern, type Route } from './routes.ts';
import { scalarFor } from './scalars.ts';
import { type FieldPath, isScalar, propertiesOf, propertyOf, type Schema, schemaFrom, schemaOf } from './schema.ts';
import { asForm, asJson, asPath, inHeader, inUrl, isPlainName, Template } from './text.ts';

const MOST_FIELDS = 200;
const MOST_DEPTH = 6;

export interface Request {
  readonly line: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The guesses in it. */
  readonly notes: readonly string[];
}

export interface Filling {
  /** For the parameters of the path, in their order. */
  readonly ids: readonly unknown[];
  /** Fields of the body that are sent even where they are optional. */
  readonly fields?: readonly (readonly [FieldPath, unknown])[];
  /** The value of a required field, or undefined for one from its example or schema. */
  valueFor?(path: FieldPath, schema: Schema): unknown;
}

/** A request with all that its route requires. */
export function requestOf(route: Route, { ids, fields = [], valueFor }: Filling): Request {
  const notes: string[] = [];
  let count = 0;

  function sample(schema: Schema, path: FieldPath, isInBody = true): unknown {
    const below = fields.filter(([to]) => isInBody && path.every((name, place) => to[place] === name));
    const isTooLarge = ++count > MOST_FIELDS || path.length > MOST_DEPTH;
    if (isTooLarge) {
      notes.push('complete the body, which is too large or refers to itself');
      return null;
    }
    if (schema.type === 'array') {
      const [example] = listOf(schema.example);
      const item = schemaOf(schema.items ?? schemaFrom(example));
      const least = typeof schema.minItems === 'number' ? schema.minItems : 0;
      const length = Math.min(20, Math.max(least, path.length === 0 || !isInBody ? 1 : 0));
      return Array.from({ length }, () => sample({ example, ...item }, path, isInBody));
    }
    const own = below.find(([to]) => to.length === path.length)?.[1] ?? valueFor?.(path, schema);
    if (own !== undefined) return own;
    if (isScalar(schema) && path.length > 0) {
      const value = scalarFor(path.at(-1)!, schema);
      if (value === undefined || (schema.type === '' && value === 'test')) notes.push(`give a valid ${path.join('.')}`);
      return value ?? 'test';
    }
    const required = propertiesOf(schema).filter(([name, one]) => schema.required.includes(name) && !one.readOnly);
    const names = new Set([...required.map(([name]) => name), ...below.map(([to]) => to[path.length]!)]);
    return Object.fromEntries(
      [...names]
        .slice(0, MOST_FIELDS)
        .map((name) => [name, sample(propertyOf(schema, name), [...path, name], isInBody)]),
    );
  }

  const at = (wanted: string) =>
    route.parameters
      .filter(({ place, name }) => place === wanted && !/^(authorization|content-type|accept)$/i.test(name))
      .map(({ name, schema }): [string, unknown] => [
        name,
        /idempoten/i.test(name) ? new Template('{uuid}') : sample(schema, [name], false),
      ]);
  const path = route.path
    .split(parameterPattern)
    .map((part, place) => (place % 2 === 0 ? asPath(part) : inUrl(ids[(place - 1) / 2] ?? 'test')));
  const query = asForm(Object.fromEntries(at('query')));
  const { type = JSON_TYPE, schema } = route.body ?? {};
  const body = schema === undefined ? '' : (type === FORM ? asForm : asJson)(sample(schema, []));
  const headers = at('header').flatMap(([name, value]) => (isHeaderName(name) ? [[name, inHeader(value)]] : []));
  return {
    line: `${route.method} ${asPath(route.base)}${path.join('')}${query && `?${query}`} ${body}`.trim(),
    headers: Object.fromEntries([...headers, ...([FORM, JSON_TYPE].includes(type) ? [] : [['content-type', type]])]),
    notes,
  };
}

export const isHeaderName = (name: string): boolean => isPlainName(name) && !name.includes('@');
