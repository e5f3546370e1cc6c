import { type HistoryEvent, isOperation, type Json, type Note } from './history.ts';

// Checkers know a key by its text. Where invocations name both 1 and "1", these are two keys, so the string keeps its quotes.
// Completions do not count: many stores echo a number as a string.

export const twoKeys = (one: string, other: string): Note => ({
  about: 'keys',
  text: `keys of different types, such as ${one} and ${other}, are taken as different keys`,
});

interface Separated {
  readonly events: readonly HistoryEvent[];
  readonly note: Note;
}

/** For the field `key`. `converted`: positions of the events whose key was no string in the file. Undefined: no keys collide. */
export function separateKeyFields(
  events: readonly HistoryEvent[],
  converted: readonly number[],
): Separated | undefined {
  if (converted.length === 0 || converted.length === events.length) return undefined;
  const isConverted = new Uint8Array(events.length);
  for (const at of converted) isConverted[at] = 1;
  const [strings, others] = [new Set<string>(), new Set<string>()];
  events.forEach((event, at) => {
    if (event.type === 'invoke' && event.key !== undefined) (isConverted[at] ? others : strings).add(event.key);
  });
  return separated(strings, others, (quoted) =>
    events.map((event, at) =>
      isOperation(event) && event.key !== undefined && !isConverted[at] ? { ...event, key: quoted(event.key) } : event,
    ),
  );
}

/** For keys within values, which `mapKeys` finds. Undefined: no keys collide. */
export function separateKeysInValues(events: readonly HistoryEvent[], mapKeys: KeyMapper): Separated | undefined {
  const keys = new Set<Json>();
  const collect = (key: Json): Json => keys.add(key) && key;
  for (const event of events) if (event.type === 'invoke') mapKeys(withoutReadSteps(event.value), collect, true);
  const strings = new Set([...keys].filter((key) => typeof key === 'string'));
  const others = new Set([...keys].flatMap((key) => (typeof key === 'string' ? [] : JSON.stringify(key))));
  return separated(strings, others, (quoted) => {
    const rename = (key: Json): Json => (typeof key === 'string' ? quoted(key) : key);
    return events.map((event) =>
      isOperation(event) ? { ...event, value: mapKeys(event.value, rename, event.type === 'invoke') } : event,
    );
  });
}

/** Recorders of transactions copy a read step from the store's response, so only writes show the type of a key. */
const withoutReadSteps = (value: Json): Json =>
  Array.isArray(value) ? value.filter((step) => !(Array.isArray(step) && /^:?r(ead)?$/.test(String(step[0])))) : value;

function separated(
  strings: ReadonlySet<string>,
  others: ReadonlySet<string>,
  rename: (quoted: (key: string) => string) => readonly HistoryEvent[],
): Separated | undefined {
  const example = [...strings].find((key) => others.has(key));
  if (example === undefined) return undefined;
  return {
    events: rename((key) => (strings.has(key) && others.has(key) ? JSON.stringify(key) : key)),
    note: twoKeys(example, JSON.stringify(example)),
  };
}

/** A value with its keys renamed. */
export type KeyMapper = (value: Json, rename: (key: Json) => Json, isInvocation: boolean) => Json;

/** `[key, value]`, `{key, value}`, or the key alone in the invocation of a read. */
export const keysOfPair: KeyMapper = (value, rename, isInvocation) => {
  if (value === null) return value;
  if (typeof value !== 'object') return isInvocation ? rename(value) : value;
  if (Array.isArray(value)) return value.map((part, at) => (at === 0 ? rename(part) : part));
  return 'key' in value ? { ...value, key: rename(value.key ?? null) } : value;
};

/** `[[f, key, value], …]` */
export const keysOfSteps: KeyMapper = (value, rename) =>
  Array.isArray(value)
    ? value.map((step) => (Array.isArray(step) ? step.map((part, at) => (at === 1 ? rename(part) : part)) : step))
    : value;
