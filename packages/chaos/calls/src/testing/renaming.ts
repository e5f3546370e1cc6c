import type { CaseRecord } from '../judge/record.ts';

/** The properties of a record that have names in them, beside the keys of its maps. */
const WITH_NAMES = new Set([
  'subject',
  'name',
  'text',
  'shape',
  'touches',
  'writes',
  'contested',
  'request',
  'endpoint',
  'newKey',
  'stamps',
  'counts',
  'compared',
  'messages',
  'ofEachProcess',
  'refused',
  'undoneBy',
  'call',
]);

/** Words of the protocols, and of the tool's own texts. */
const SYNTAX =
  /^(GET|POST|PUT|PATCH|DELETE|MAIL|HTTP|status|body|target|job|added|changed|removed|shared|read|the|of|to|null|true|false|id|time)$/;
const WORD = /[A-Za-z_]\w*/g;

/** A copy in which `change` has got each text that may have a name in it. */
function mapNames<Value>(value: Value, change: (text: string, isName: boolean) => string, key = ''): Value {
  const inner = <Part>(part: Part, own = key): Part => mapNames(part, change, own);
  if (typeof value === 'string') return (WITH_NAMES.has(key) ? change(value, key === 'subject') : value) as Value;
  if (typeof value === 'function') return (() => inner(value())) as Value;
  if (Array.isArray(value)) return value.map((part) => inner(part)) as Value;
  if (value instanceof Map) return new Map([...value].map(([path, part]) => [change(path, true), part])) as Value;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([own, part]) => [own, inner(part, own)])) as Value;
}

/** The words in the tables, columns and routes of a record. */
export function namesIn(record: CaseRecord): readonly string[] {
  const names = new Set<string>();
  mapNames(record, (text, isName) => {
    for (const word of (isName && text.match(WORD)) || []) if (!SYNTAX.test(word)) names.add(word);
    return text;
  });
  return [...names];
}

/** The same record of an application that has other names. */
export const renamed = (record: CaseRecord, names: ReadonlyMap<string, string>): CaseRecord =>
  mapNames(record, (text) => text.replace(WORD, (word) => names.get(word) ?? word));
