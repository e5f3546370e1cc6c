import type { Fields } from './fields.ts';
import type { History } from './history.ts';
import { jsonOf } from './json.ts';
import { MalformedHistory, notJson } from './malformed.ts';
import { operationLines } from './operation-line.ts';
import { NOT_CLOSED, type Recording, recording, tornAt } from './recording.ts';

const LINE_FEED = 0x0a;
const SPACE = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const BRACKET = 0x5b;
const BRACKET_END = 0x5d;
const BRACE = 0x7b;
const BRACE_END = 0x7d;

/** Collects a history of JSON from its bytes, cut anywhere: one event a line, one list of them, or spread over lines. */
export interface HistoryBytes {
  /** Throws `MalformedHistory`. */
  take(bytes: Uint8Array): void;
  /** The whole history. Throws `MalformedHistory`. */
  end(): History;
}

/**
 * Operations in their usual shape are read straight from the bytes; `decode` turns the objects that are left into text,
 * undefined when they are none.
 */
export function historyBytes(decode: (bytes: Uint8Array) => string | undefined): HistoryBytes {
  const found = recording();
  const objects = objectsOf(found, decode);
  let pieces: Uint8Array[] = [];
  let held = 0;
  /** An object that did not end is looked at again when there is twice as much of it: else a long one took for ever. */
  let wanted = 0;

  const read = (isLast: boolean) => {
    const bytes = pieces.length === 1 ? pieces[0]! : joined(pieces, held);
    // A copy: whoever gave the bytes may use them again.
    const rest = bytes.slice(objects.read(bytes, isLast));
    pieces = [rest];
    held = rest.length;
    wanted = held * 2;
  };

  return {
    take(bytes) {
      pieces.push(bytes);
      held += bytes.length;
      if (held >= wanted) read(false);
    },
    end() {
      read(true);
      return found.end();
    },
  };
}

function joined(pieces: readonly Uint8Array[], length: number): Uint8Array {
  const whole = new Uint8Array(length);
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}

/** Reads objects, and whatever stands between them, out of bytes. */
export function objectsOf(found: Recording, decode: (bytes: Uint8Array) => string | undefined) {
  const operations = operationLines();
  let line = 1;
  let lists = 0;

  const textOf = (bytes: Uint8Array): string => {
    const text = decode(bytes);
    if (text === undefined) throw new MalformedHistory(line, 'not UTF-8 text; save it as UTF-8');
    return text;
  };

  const object = (bytes: Uint8Array) => {
    const text = textOf(bytes);
    const fields = jsonOf(text);
    if (fields === undefined) throw notJson(line, text);
    found.fields(fields as Fields, line);
    for (let feed = bytes.indexOf(LINE_FEED); feed !== -1; feed = bytes.indexOf(LINE_FEED, feed + 1)) line += 1;
  };

  /** What stands between objects: a list around them or nothing. */
  const refuse = (bytes: Uint8Array): never => {
    const text = textOf(bytes).trim();
    const [value = ''] = /^(?:"(?:[^"\\]|\\.)*"|[^\s,\]]+)/.exec(text) ?? [];
    if (jsonOf(value) === undefined) throw notJson(line, text);
    throw new MalformedHistory(line, 'an event must be a JSON object');
  };

  /** Reads objects for as long as they are whole; returns where the rest begins. */
  const read = (bytes: Uint8Array, isLast: boolean): number => {
    let at = 0;
    while (at < bytes.length) {
      const code = bytes[at]!;
      if (code === BRACE) {
        const event = operations.read(bytes, at);
        if (event !== undefined) {
          found.event(event, line, operations.hasNumberKey());
          at = operations.end();
          continue;
        }
        const end = endOf(bytes, at);
        if (end !== -1) {
          object(bytes.subarray(at, end));
          at = end;
          continue;
        }
        if (!isLast) return at;
        torn(bytes.subarray(at));
        return bytes.length;
      }
      if (code === LINE_FEED) line += 1;
      if (code === BRACKET) lists += 1;
      if (code === BRACKET_END) lists -= 1;
      if (code <= SPACE || code === COMMA || code === BRACKET || code === BRACKET_END) {
        at += 1;
        continue;
      }
      const feed = bytes.indexOf(LINE_FEED, at);
      if (feed === -1 && !isLast) return at;
      refuse(bytes.subarray(at, feed === -1 ? bytes.length : feed));
    }
    if (isLast && lists > 0) found.note('torn', NOT_CLOSED);
    return at;
  };

  /** The file ends within an object: it was cut off there, unless whole objects follow. */
  const torn = (bytes: Uint8Array) => {
    const feed = bytes.indexOf(LINE_FEED);
    const begun = feed === -1 ? bytes : bytes.subarray(0, feed);
    const later = feed === -1 ? '' : (decode(bytes.subarray(feed + 1)) ?? '');
    const isWhole = (text: string) =>
      text.trimStart().startsWith('{') && jsonOf(text.replace(/,\s*$/, '')) !== undefined;
    if (found.length() === 0 || later.split('\n').some(isWhole)) throw notJson(line, decode(begun) ?? '');
    found.note('torn', tornAt(line));
  };

  return { read };
}

/** Behind the object that begins here; −1 when it does not end in these bytes. */
function endOf(bytes: Uint8Array, start: number): number {
  let depth = 0;
  for (let at = start; at < bytes.length; at += 1) {
    const code = bytes[at]!;
    if (code === QUOTE) {
      at += 1;
      while (at < bytes.length && bytes[at] !== QUOTE) at += bytes[at] === BACKSLASH ? 2 : 1;
    } else if (code === BRACE) depth += 1;
    else if (code === BRACE_END) {
      depth -= 1;
      if (depth === 0) return at + 1;
    }
  }
  return -1;
}
