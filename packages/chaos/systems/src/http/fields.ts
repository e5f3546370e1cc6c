import type { Json } from '@qflow/checkers';
import { Parser } from 'htmlparser2';
import { isComposite, parseBody } from './envelope.ts';
import type { Answer } from './exchange.ts';

/** A body as JSON or text. An integer beyond 53 bits becomes a string, since a rounded id would name another item. */
export function documentOf(text: string): Json {
  if (!/\d{16}/.test(text) || typeof parseBody(text) === 'string') return parseBody(text) as Json;
  const quoted = (token: string): string =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token;
  return JSON.parse(text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, quoted));
}

/** The value at a path such as `data.items.0.id` or `items[0].id`. The path `.` is the whole document. */
export const valueAt = (document: Json, path: string): Json | undefined =>
  (path.match(/[^.[\]]+/g) ?? []).reduce<Json | undefined>(
    (value, name) => (isComposite(value) && Object.hasOwn(value, name) ? Reflect.get(value, name) : undefined),
    document,
  );

/** The texts and numbers at a path in which `*` stands for each item of a list, as in `votes.*.signer`. A list at its end counts item by item. */
export function textsAt(document: Json, path: string): readonly string[] {
  const reached = path
    .split('*')
    .reduce<readonly Json[]>((values, part) => values.flatMap((value) => valueAt(value, part) ?? []), [document]);
  return reached.flatMap((value) => (isComposite(value) || value === '' ? [] : String(value)));
}

/** The paths of a document's leaves, with their values. A list counts as a leaf. */
export const leavesOf = (document: Json, path = ''): readonly (readonly [string, Json])[] =>
  isComposite(document) && !Array.isArray(document)
    ? Object.entries(document).flatMap(([name, value]) => leavesOf(value, path === '' ? name : `${path}.${name}`))
    : [[path, document]];

/** The values of the inputs and meta tags of a page, by their names. The first of a name counts. */
export function inputsOf(html: string): ReadonlyMap<string, string> {
  const inputs = new Map<string, string>();
  const parser = new Parser({
    onopentag(tag, { name, value, content }) {
      const found = tag === 'input' ? value : tag === 'meta' ? content : undefined;
      if (name !== undefined && found !== undefined && !inputs.has(name)) inputs.set(name, found);
    },
  });
  parser.end(html);
  return inputs;
}

/**
 * The values of placeholders such as `write.id` in a response, or the first placeholder that it lacks.
 * @param nonBooleans collects the placeholders that have had a text or a number. After that, `"id": false` is a missing id.
 */
export function captured(
  response: Answer,
  placeholders: readonly string[],
  nonBooleans = new Set<string>(),
): Record<string, string | number | boolean> | string {
  const document = documentOf(response.text);
  const inputs = typeof document === 'string' && placeholders.length > 0 ? inputsOf(document) : undefined;
  const values: Record<string, string | number | boolean> = {};
  for (const placeholder of placeholders) {
    const path = placeholder.slice(placeholder.indexOf('.') + 1);
    const header = path.startsWith('header.')
      ? response.headers?.[path.slice('header.'.length).toLowerCase()]
      : undefined;
    const value =
      (path === 'location' ? response.location : undefined) ??
      valueAt(document, path) ??
      (path === 'body' ? document : (inputs?.get(path) ?? header));
    if (value === '' || value === undefined || typeof value === 'object') return placeholder;
    if (typeof value !== 'boolean') nonBooleans.add(placeholder);
    else if (nonBooleans.has(placeholder)) return placeholder;
    values[placeholder] = value;
  }
  return values;
}
