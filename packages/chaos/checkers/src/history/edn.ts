import type { Fields } from './fields.ts';
import type { History, HistoryEvent, Json } from './history.ts';
import { keysOfSteps, twoKeys } from './key-types.ts';
import { MalformedHistory } from './malformed.ts';
import { numberOf } from './numbers.ts';
import { NOT_CLOSED, type Recording, recording, tornAt } from './recording.ts';

/** A value that carried a tag, such as `#jepsen.independent/tuple [key value]`. */
class Tagged {
  readonly tag: string;
  readonly value: Json;

  constructor(tag: string, value: Json) {
    this.tag = tag;
    this.value = value;
  }
}

/** The text ends in the middle of something. */
class TornText extends MalformedHistory {}

/** Sets are printed in any order, and equal ones have to look the same: numbers by size, others by their text. */
const inSet = (one: Json, other: Json): number => {
  if (typeof one === 'number' && typeof other === 'number') return one - other;
  const [text, next] = [JSON.stringify(one), JSON.stringify(other)];
  return text < next ? -1 : text === next ? 0 : 1;
};

/**
 * Reads the values of a text in EDN (https://github.com/edn-format/edn) as JSON: keywords and symbols become texts, nil
 * null, sets and lists arrays, tags are dropped but for Jepsen's tuples of a key and a value. A vector or list around them
 * all is left out, so that each has its own line. JSON is read too, since only its colons differ. Throws `MalformedHistory`.
 * @param kept keywords that keep their colon, except as the keys of a map
 */
export function ednReader(
  text: string,
  kept?: ReadonlySet<string>,
): {
  next(): { readonly value: Json; readonly line: number } | undefined;
  /** The line at which the last value began. */
  line(): number;
  /** Whether the vector or list around all values has not ended. */
  isOpen(): boolean;
} {
  let at = 0;
  let line = 1;
  let depth = 0;
  let isBegun = false;
  /** The sign that closes the vector or list around all values. */
  let around: string | undefined;

  const refuse = (problem: string): never => {
    throw new MalformedHistory(line, problem);
  };
  const endsEarly = (problem: string): never => {
    throw new TornText(line, problem);
  };

  const skipSpace = () => {
    while (at < text.length) {
      const char = text[at]!;
      if (char === '\n') line += 1;
      if (char === ';') {
        const end = text.indexOf('\n', at);
        at = end === -1 ? text.length : end;
        continue;
      }
      if (text.startsWith('#_', at)) {
        at += 2;
        value();
        continue;
      }
      if (char !== ',' && char.trim() !== '') return;
      at += 1;
    }
  };

  const sequence = (close: string): Json[] => {
    at += 1;
    depth += 1;
    if (depth > DEEPEST) refuse(`more than ${DEEPEST} brackets lie within each other`);
    const items: Json[] = [];
    for (;;) {
      skipSpace();
      if (at >= text.length) endsEarly(`a "${close}" is missing at the end`);
      if (text[at] === close) {
        at += 1;
        depth -= 1;
        return items;
      }
      items.push(value());
    }
  };

  const quoted = (): string => {
    const start = at;
    at += 1;
    while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
    at += 1;
    if (at > text.length) endsEarly('a text does not end');
    for (let feed = text.indexOf('\n', start); feed !== -1 && feed < at; feed = text.indexOf('\n', feed + 1)) line += 1;
    try {
      return JSON.parse(text.slice(start, at).replaceAll('\n', '\\n').replaceAll('\t', '\\t')) as string;
    } catch {
      return text.slice(start + 1, at - 1);
    }
  };

  const value = (): Json => {
    skipSpace();
    if (at >= text.length) endsEarly('a value is missing at the end');
    const char = text[at]!;
    if (char === '"') {
      const told = quoted();
      // No keyword follows a text without a space in EDN, nor does a colon stand alone: so JSON parts a name from its value.
      COLON.lastIndex = at;
      at += COLON.exec(text)?.[0].length ?? 0;
      return told;
    }
    if (char === '[') return sequence(']');
    if (char === '(') return sequence(')');
    if (char === '{') return mapOf(sequence('}'));
    if (char === '\\') {
      CHARACTER.lastIndex = at;
      const character = CHARACTER.exec(text)?.[0] ?? endsEarly('a character is missing at the end');
      at += character.length;
      if (character.length === 6 && character[1] === 'u')
        return String.fromCharCode(Number.parseInt(character.slice(2), 16));
      return CHARACTERS.get(character) ?? character.slice(1);
    }
    if (char === '#') {
      if (text[at + 1] === '{') {
        at += 1;
        return sequence('}').sort(inSet);
      }
      // Clojure prints more than EDN: regular expressions, vars and objects, mostly in errors. They are kept as text.
      if (text[at + 1] === '"' || text[at + 1] === "'") {
        at += text[at + 1] === '"' ? 1 : 2;
        return value();
      }
      if (text[at + 1] === '<') {
        const object = unreadableAt(text, at) ?? endsEarly('a ">" is missing at the end');
        at += object.length;
        line += object.split('\n').length - 1;
        return object;
      }
      // ##NaN, ##Inf and ##-Inf are no values that JSON has.
      if (text[at + 1] === '#') {
        at += 2;
        return value();
      }
      const tag = /^#([^\s[({"]+)/.exec(text.slice(at, at + 200))?.[1] ?? refuse('a tag has no name');
      at += tag.length + 1;
      const tagged = value();
      return tag.endsWith('tuple') ? (new Tagged(tag, tagged) as unknown as Json) : tagged;
    }
    const end = at;
    ATOM.lastIndex = end;
    const token = ATOM.exec(text)?.[0] ?? refuse(`"${char}" is not expected here`);
    at += token.length;
    return kept?.has(token) ? token : atomOf(token);
  };

  const mapOf = (items: readonly Json[]): Json => {
    if (items.length % 2 === 1) refuse('a map has a key without a value');
    const fields: [string, Json][] = [];
    for (let place = 0; place < items.length; place += 2) {
      const key = items[place]!;
      const name = typeof key === 'string' ? key : JSON.stringify(key);
      fields.push([kept?.has(name) ? name.slice(1) : name, items[place + 1]!]);
    }
    return Object.fromEntries(fields);
  };

  let began = 1;
  return {
    line: () => began,
    isOpen: () => around !== undefined,
    next() {
      skipSpace();
      if (!isBegun && (text[at] === '[' || text[at] === '(')) {
        around = text[at] === '[' ? ']' : ')';
        at += 1;
        skipSpace();
      }
      isBegun = true;
      if (around !== undefined && text[at] === around) {
        around = undefined;
        at += 1;
        skipSpace();
      }
      began = line;
      if (at >= text.length) return undefined;
      return { value: value(), line: began };
    },
  };
}

/** `#<Class any text>`, which may hold others of its kind. A `>` ends it unless it is an arrow or a comparison. */
function unreadableAt(text: string, start: number): string | undefined {
  const rest = text.slice(start, start + LONGEST_OBJECT);
  // Never into the next event, which would vanish unnoticed.
  const [own = ''] = rest.split(/\}\s*(?:#[\w./]+)?\{/, 1);
  let depth = 0;
  for (const { 0: sign, index } of own.matchAll(/#?<(?![\s=-])|(?<![-=])>(?<! >(?= \w))/g)) {
    depth += sign === '>' ? -1 : 1;
    if (depth === 0) return own.slice(0, index + 1);
  }
  return own.slice(0, own.indexOf('>') + 1) || undefined;
}

const LONGEST_OBJECT = 10_000;
/** Nothing that a history holds is nested so deeply, and the stack is not endless. */
const DEEPEST = 500;
const ATOM = /[^\s,;"[\](){}]+/y;
const COLON = /:|\s+:(?=[\s"\d[{-])/y;
/** One sign, or its number, or its name. */
const CHARACTER = /\\(?:u[\da-fA-F]{4}|newline|space|tab|return|[\s\S])/y;
const CHARACTERS: ReadonlyMap<string, string> = new Map([
  ['\\newline', '\n'],
  ['\\space', ' '],
  ['\\tab', '\t'],
  ['\\return', '\r'],
]);

function atomOf(token: string): Json {
  if (token === 'nil' || token === 'null') return null;
  if (token === 'true') return true;
  if (token === 'false') return false;
  if (/^[+-]?\d[\d.eE+-]*[NM]?$/.test(token)) return numberOf(token.replace(/^\+|[NM]$/g, ''));
  if (/^0x[\da-f]+$/i.test(token)) return numberOf(String(BigInt(token)));
  return token.startsWith(':') ? token.slice(1) : token;
}

/** Reads a whole history in EDN, with the lines of the text in what it says of a bad one. Throws `MalformedHistory`. */
export const ednHistory = (text: string): History => recorded(text).end();

/** Keywords are read as strings. Where invocations name both `:a` and `"a"` as keys, a second reading keeps the colon. */
function recorded(text: string): Recording {
  if (!text.includes('"')) return read(text);
  const keys = new Set<Json>();
  const plain = read(text, keys);
  if (keys.size === 0) return plain;
  const namesBy = (pattern: RegExp): ReadonlySet<string> => {
    const names = new Set<string>();
    for (const [, name = ''] of text.matchAll(pattern)) if (keys.has(name)) names.add(`:${name}`);
    return names;
  };
  const strings = namesBy(/"([^\s"]+)"/g);
  const kept = strings.size === 0 ? [] : [...namesBy(/:([^\s,;"[\](){}]+)/g)].filter((name) => strings.has(name));
  if (kept.length === 0) return plain;
  const keysApart = new Set<Json>();
  const apart = read(text, keysApart, new Set(kept));
  const example = kept.find((name) => keysApart.has(name) && keysApart.has(name.slice(1)));
  if (example === undefined) return plain;
  apart.note('keys', twoKeys(example, `"${example.slice(1)}"`).text);
  return apart;
}

function collectKeys({ type, f, key, value = null }: Fields, keys: Set<Json>): void {
  if (type !== 'invoke') return;
  const collect = (one: Json): Json => {
    if (typeof one === 'string') keys.add(one);
    return one;
  };
  if (key != null) collect(key);
  if (!Array.isArray(value)) return;
  if (Array.isArray(value[0])) keysOfSteps(value, collect, true);
  else if (key == null && (f !== 'cas' || Array.isArray(value[1]))) collect(value[0] ?? null);
}

function read(text: string, keys?: Set<Json>, kept?: ReadonlySet<string>): Recording {
  const found = recording();
  const reader = ednReader(text, kept);
  try {
    for (let item = reader.next(); item !== undefined; item = reader.next()) {
      const fields = fieldsOf(item.value, item.line);
      if (keys !== undefined) collectKeys(fields, keys);
      found.fields(fields, item.line);
    }
    if (reader.isOpen()) found.note('torn', NOT_CLOSED);
  } catch (problem) {
    const from = reader.line();
    if (!(problem instanceof TornText) || found.length() === 0) throw problem;
    if (hasMore(text, from)) throw new MalformedHistory(from, `${problem.problem}: what begins here has no end`);
    found.note('torn', tornAt(from));
  }
  return found;
}

/** Whether whole events follow the line: then nothing was cut off, but a bracket is missing in the middle. */
function hasMore(text: string, line: number): boolean {
  const later = text.split('\n').slice(line);
  return later.some((one) => {
    try {
      return one.trimStart().startsWith('{') && ednReader(one).next() !== undefined;
    } catch {
      return false;
    }
  });
}

/** The events of a history as Jepsen writes it: maps one after the other, or one vector of maps. */
export function* ednEvents(text: string): Generator<{ readonly event: HistoryEvent; readonly line: number }> {
  const { events, lines } = recorded(text).settled();
  for (const [at, event] of events.entries()) yield { event, line: lines[at]! };
}

function fieldsOf(operation: Json, line: number): Fields {
  if (typeof operation !== 'object' || operation === null || Array.isArray(operation)) {
    throw new MalformedHistory(line, 'an operation must be a map');
  }
  const fields = operation as Fields;
  const { value } = fields;
  if (!(value instanceof Tagged) || !Array.isArray(value.value)) return fields;
  const [name, rest] = value.value as unknown as readonly [Json, Json];
  return { ...fields, key: name ?? 'null', value: rest };
}
