import type { Resource } from './resources.ts';
import type { Route } from './routes.ts';
import { uniqueTextFor } from './scalars.ts';
import {
  bare,
  type FieldPath,
  isScalar,
  propertiesOf,
  propertyOf,
  type Schema,
  schemaOf,
  unwrapped,
} from './schema.ts';
import { type Template, VALUE } from './text.ts';

const prose = /(title|name|text|content|body|description|message|subject|summary|notes?|label|comment|value)$/i;
/** Fields that an application may hold unique, or derive the address of an item from. */
export const naming = /^(user_?name|name|title|slug|code|sku|key|login|handle|u?id|identifier)$/i;
/** A string of such a name has rules that the document does not tell. */
const coded =
  /((?<!^u)id|.key|type|status|state|kind|role|currency|country|language|locale|zone|phone|time|_at|token|secret)$/i;

/** The record in the body of a route, and the way to it. */
export function recordOf({ body }: Route, noun: string): ReturnType<typeof unwrapped> {
  const outer = unwrapped(schemaOf(body?.schema.items ?? body?.schema), noun);
  const { attributes, type } = outer.record.properties;
  // The form of JSON:API.
  return attributes && type ? { record: schemaOf(attributes), path: [...outer.path, 'attributes'] } : outer;
}

/** The field of a write that can hold `{value}`, and that the read shows. */
export function valueFieldOf(
  route: Route,
  { noun, read, item }: Resource,
  isExcluded: (name: string) => boolean = () => false,
): readonly [FieldPath, Template] | undefined {
  if (route.body === undefined) return undefined;
  const { record, path } = recordOf(route, noun);
  const shown = Object.keys(read?.shape === item ? unwrapped(read.response, noun).record.properties : {}).map(bare);
  const isShown = (name: string) => shown.length === 0 || shown.includes('attributes') || shown.includes(bare(name));
  const rankOf = (name: string): number =>
    (prose.test(name) ? 3 : 0) + (record.required.includes(name) ? 2 : 0) + (naming.test(name) ? 1 : 0);
  const candidates = propertiesOf(record)
    .filter(([name, one]) => !one.readOnly && !one.writeOnly && isShown(name) && !isExcluded(name) && !coded.test(name))
    .sort(([one], [other]) => rankOf(other) - rankOf(one));
  for (const [name] of candidates) {
    const text = uniqueTextFor(name, propertyOf(record, name));
    if (text !== undefined) return [[...path, name], text];
  }
  const isFreeForm = record.additionalProperties ?? Object.keys(record.properties).length === 0;
  return isFreeForm && !isExcluded('name') && !('name' in record.properties) ? [[...path, 'name'], VALUE] : undefined;
}

/** The field of a record that is called like a parameter: `petId` finds `petId`, and `id` in a pet. */
export function fieldNamed(parameter: string, record: Schema, noun: string): string | undefined {
  const names = [bare(parameter), bare(parameter).replace(bare(noun), '')];
  return firstOf(record, names);
}

/** The field of a record that probably stands for a parameter of another name. */
export function fieldLike(parameter: string, type: string, record: Schema, noun: string): FieldPath | undefined {
  const [ids, words] = [
    ['id', `${bare(noun)}id`, 'uuid', 'uid', 'pk', 'objectid'],
    ['slug', 'login', 'username', 'name', 'key'],
  ];
  const isWord = type === 'string' && !/(id|pk)$/i.test(parameter);
  const [outer, inner] = propertiesOf(record).find(([name]) => bare(name) === bare(parameter)) ?? [];
  const numbers = /^(index|number|no)$/.test(parameter) ? ['number', 'index'] : [];
  const found = firstOf(inner ?? record, isWord ? [...words, ...ids] : [...numbers, ...ids]);
  return found === undefined ? undefined : [...(outer === undefined ? [] : [outer]), found];
}

function firstOf(record: Schema, names: readonly string[]): string | undefined {
  const scalars = propertiesOf(record).flatMap(([name, one]) => (isScalar(one) ? name : []));
  return names.flatMap((wanted) => scalars.filter((name) => bare(name) === wanted))[0];
}
