import { UNTIMED } from './fields.ts';
import type { Json, OperationEvent } from './history.ts';
import { numberOf } from './numbers.ts';

/** Reads objects of JSON that hold an operation in its usual shape. Whatever is unusual is left to others. */
export interface OperationLines {
  /**
   * The operation in the object that begins at `from`, or undefined when `JSON.parse` had better look at it: texts
   * beyond ASCII or with escapes, numbers with fractions, objects as values, unknown fields, anything wrong. An index
   * and a time that are not told are `UNTOLD` and `UNTIMED`.
   */
  read(bytes: Uint8Array, from: number): OperationEvent | undefined;
  /** Behind the object that was read. */
  end(): number;
  /** Whether the key of the operation that was read was a number. */
  hasNumberKey(): boolean;
}

/** What a part of a line gives that is not as usual. */
const UNUSUAL = Symbol('unusual');

const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const COLON = 0x3a;
const SPACE = 0x20;
const ZERO = 0x30;
const NINE = 0x39;
const BACKSLASH = 0x5c;
const BRACKET = 0x5b;
const BRACKET_END = 0x5d;
const BRACE = 0x7b;
const BRACE_END = 0x7d;
const LETTER_F = 0x66;

/** Numbers of so many digits are exact however they are put together. */
const EXACT_DIGITS = 15;
/** Nanoseconds since 1970 have 19 digits: the first of them and the last nine give the nearest number in one step. */
const LONGEST_TIME = 19;
const BILLION = 1e9;
/** Texts that are met again, such as names of operations and keys, are made once: so many at a time. */
const REMEMBERED = 4096;
/** Bytes of the longest name of a field and of the longest type, with quotes and colon. */
const LONGEST = 10;
/** Deeper arrays are left to `JSON.parse`, which has its own bounds. */
const DEEPEST = 20;

/** Four letters as one number, which is compared faster than letter by letter. */
const four = (letters: string): number => new DataView(bytesOf(letters).buffer).getInt32(0);
const [INDE, EX] = [four('inde'), four('ex":')];
const [PROC, ESS] = [four('proc'), four('ess"')];
const [VALU, UE] = [four('valu'), four('ue":')];
const [ERRO, OR] = [four('erro'), four('or":')];
const [TYPE, TIME, NODE] = [four('type'), four('time'), four('node')];
const [KEY, DUE] = [four('key"'), four('due"')];
const [INVO, OKE, FAIL, INFO] = [four('invo'), four('oke"'), four('fail'), four('info')];
const NULL = bytesOf('null');
const TRUE = bytesOf('true');
const FALSE = bytesOf('false');

function bytesOf(word: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(word, (char) => char.charCodeAt(0));
}

type Field = 'index' | 'process' | 'type' | 'f' | 'value' | 'time' | 'key' | 'node' | 'error' | 'due';

export function operationLines(): OperationLines {
  /** Behind what was read last. */
  let end = 0;
  const remembered = new Array<string>(REMEMBERED).fill('');
  const items: Json[] = [];
  let waiting = 0;
  let hasNumberKey = false;

  /** From behind the opening quote. */
  const quoted = (bytes: Uint8Array, start: number): string | typeof UNUSUAL => {
    let at = start;
    let hash = 0;
    let code = bytes[at]!;
    while (code !== QUOTE) {
      // Not a number behind the last byte.
      if (code === BACKSLASH || !(code >= SPACE && code < 0x80)) return UNUSUAL;
      hash = (Math.imul(hash, 31) + code) | 0;
      at += 1;
      code = bytes[at]!;
    }
    end = at + 1;
    const length = at - start;
    const place = (hash ^ (hash >>> 12)) & (REMEMBERED - 1);
    const known = remembered[place]!;
    if (known.length === length) {
      let same = 0;
      while (same < length && known.charCodeAt(same) === bytes[start + same]) same += 1;
      if (same === length) return known;
    }
    let fresh = '';
    for (let from = start; from < at; from += 1) fresh += String.fromCharCode(bytes[from]!);
    remembered[place] = fresh;
    return fresh;
  };

  /** A whole number from 0; −1 for anything else, and for one that is too long. */
  const natural = (bytes: Uint8Array, start: number): number => {
    let at = start;
    let number = 0;
    let code = bytes[at]!;
    while (code >= ZERO && code <= NINE) {
      number = number * 10 + (code - ZERO);
      at += 1;
      code = bytes[at]!;
    }
    end = at;
    // What follows must be a comma or a bracket: a fraction or an exponent is not.
    const digits = at - start;
    return digits === 0 || digits > EXACT_DIGITS || (digits > 1 && bytes[start] === ZERO) ? -1 : number;
  };

  /** A time is read to the nearest number; −1 for anything else. */
  const timeAt = (bytes: Uint8Array, start: number): number => {
    const time = natural(bytes, start);
    const digits = end - start;
    if (time !== -1 || digits <= EXACT_DIGITS || digits > LONGEST_TIME || bytes[start] === ZERO) return time;
    const behind = end;
    let late = 0;
    for (let at = behind - 9; at < behind; at += 1) late = late * 10 + (bytes[at]! - ZERO);
    let early = 0;
    for (let at = start; at < behind - 9; at += 1) early = early * 10 + (bytes[at]! - ZERO);
    return early * BILLION + late;
  };

  /** A whole number of any length, from its sign on. */
  const whole = (bytes: Uint8Array, start: number): number | string | typeof UNUSUAL => {
    const first = bytes[start] === MINUS ? start + 1 : start;
    const number = natural(bytes, first);
    if (number >= 0) return first === start ? number : number === 0 ? UNUSUAL : -number;
    if (end - first <= EXACT_DIGITS || bytes[first] === ZERO) return UNUSUAL;
    const code = bytes[end];
    if (code !== COMMA && code !== BRACKET_END && code !== BRACE_END) return UNUSUAL;
    let text = '';
    for (let at = start; at < end; at += 1) text += String.fromCharCode(bytes[at]!);
    return numberOf(text);
  };

  const isWord = (bytes: Uint8Array, start: number, word: Uint8Array): boolean => {
    for (let place = 0; place < word.length; place += 1) if (bytes[start + place] !== word[place]) return false;
    end = start + word.length;
    return true;
  };

  const jsonOf = (bytes: Uint8Array, at: number, depth: number): Json | typeof UNUSUAL => {
    const code = bytes[at]!;
    if ((code >= ZERO && code <= NINE) || code === MINUS) return whole(bytes, at);
    if (code === QUOTE) return quoted(bytes, at + 1);
    if (code === BRACKET) return arrayOf(bytes, at, depth + 1);
    if (isWord(bytes, at, NULL)) return null;
    if (isWord(bytes, at, TRUE)) return true;
    return isWord(bytes, at, FALSE) ? false : UNUSUAL;
  };

  const arrayOf = (bytes: Uint8Array, start: number, depth: number): Json | typeof UNUSUAL => {
    let at = start + 1;
    if (depth > DEEPEST) return UNUSUAL;
    if (bytes[at] === BRACKET_END) {
      end = at + 1;
      return [];
    }
    const first = waiting;
    for (;;) {
      const item = jsonOf(bytes, at, depth);
      if (item === UNUSUAL) return UNUSUAL;
      items[waiting] = item;
      waiting += 1;
      at = end + 1;
      const code = bytes[end];
      if (code === COMMA) {
        if (bytes[at] === SPACE) at += 1;
      } else if (code === BRACKET_END) {
        // A copy of just the right size: an array that grew has room for many more.
        const array = items.slice(first, waiting);
        waiting = first;
        end = at;
        return array;
      } else {
        return UNUSUAL;
      }
    }
  };

  const textOf = (bytes: Uint8Array, at: number): string | undefined => {
    const text = bytes[at] === QUOTE ? quoted(bytes, at + 1) : UNUSUAL;
    return text === UNUSUAL ? undefined : text;
  };

  /** A name, which may be a number too, or null for none; undefined for anything else. */
  const nameAt = (bytes: Uint8Array, at: number): string | null | undefined => {
    const code = bytes[at]!;
    if (code === QUOTE) return textOf(bytes, at);
    if (isWord(bytes, at, NULL)) return null;
    const number = whole(bytes, at);
    return number === UNUSUAL ? undefined : String(number);
  };

  const typeOf = (bytes: Uint8Array, view: DataView, at: number): OperationEvent['type'] | undefined => {
    if (bytes[at] !== QUOTE || at + LONGEST > bytes.length) return undefined;
    const letters = view.getInt32(at + 1);
    if (letters === INVO && view.getInt32(at + 4) === OKE) {
      end = at + 8;
      return 'invoke';
    }
    if (bytes[at + 1] === 0x6f && bytes[at + 2] === 0x6b && bytes[at + 3] === QUOTE) {
      end = at + 4;
      return 'ok';
    }
    end = at + 6;
    if (bytes[at + 5] !== QUOTE) return undefined;
    return letters === FAIL ? 'fail' : letters === INFO ? 'info' : undefined;
  };

  /** Which field has its name here; where its value begins is then the `end`. */
  const fieldAt = (bytes: Uint8Array, view: DataView, at: number): Field | undefined => {
    const letters = view.getInt32(at);
    let field: Field | undefined;
    let length = 4;
    if (letters === INDE) {
      if (view.getInt32(at + 3) === EX) field = 'index';
      length = 5;
    } else if (letters === PROC) {
      if (view.getInt32(at + 4) === ESS) field = 'process';
      length = 7;
    } else if (letters === TYPE) {
      field = 'type';
    } else if (bytes[at] === LETTER_F) {
      field = 'f';
      length = 1;
    } else if (letters === VALU) {
      if (view.getInt32(at + 3) === UE) field = 'value';
      length = 5;
    } else if (letters === TIME) {
      field = 'time';
    } else if (letters === KEY) {
      field = 'key';
      length = 3;
    } else if (letters === NODE) {
      field = 'node';
    } else if (letters === DUE) {
      field = 'due';
      length = 3;
    } else if (letters === ERRO) {
      if (view.getInt32(at + 3) === OR) field = 'error';
      length = 5;
    }
    const colon = at + length + 1;
    if (bytes[colon - 1] !== QUOTE || bytes[colon] !== COLON) return undefined;
    end = bytes[colon + 1] === SPACE ? colon + 2 : colon + 1;
    return field;
  };

  const read = (bytes: Uint8Array, view: DataView, from: number): OperationEvent | undefined => {
    let at = from;
    if (bytes[at] !== BRACE) return undefined;
    let index = -1;
    let process = -1;
    let time = -1;
    let due = -1;
    let type: OperationEvent['type'] | undefined;
    let f: string | undefined;
    let key: string | null | undefined;
    let node: string | null | undefined;
    let error: string | null | undefined;
    let value: Json | undefined;

    do {
      at += 1;
      if (bytes[at] === SPACE) at += 1;
      if (bytes[at] !== QUOTE) return undefined;
      at += 1;
      // The longest name with what stands around it: a line that ends earlier is left to others.
      if (at + LONGEST > bytes.length) return undefined;
      // A field that stands twice, or is not what it should be, is left to others too.
      const field = fieldAt(bytes, view, at);
      if (field === 'index' && index === -1) {
        index = natural(bytes, end);
        if (index === -1) return undefined;
      } else if (field === 'process' && process === -1) {
        process = natural(bytes, end);
        if (process === -1) return undefined;
      } else if (field === 'type' && type === undefined) {
        type = typeOf(bytes, view, end);
        if (type === undefined) return undefined;
      } else if (field === 'f' && f === undefined) {
        // The colon of a keyword does not belong to the name.
        f = bytes[end + 1] === COLON ? undefined : textOf(bytes, end);
        if (f === undefined) return undefined;
      } else if (field === 'value' && value === undefined) {
        const told = jsonOf(bytes, end, 0);
        if (told === UNUSUAL) return undefined;
        value = told;
      } else if (field === 'time' && time === -1) {
        time = timeAt(bytes, end);
        if (time === -1) return undefined;
      } else if (field === 'key' && key === undefined) {
        const isQuoted = bytes[end] === QUOTE;
        key = nameAt(bytes, end);
        hasNumberKey = !isQuoted && key !== null;
        if (key === undefined) return undefined;
      } else if (field === 'node' && node === undefined) {
        node = nameAt(bytes, end);
        if (node === undefined) return undefined;
      } else if (field === 'error' && error === undefined) {
        error = nameAt(bytes, end);
        if (error === undefined) return undefined;
      } else if (field === 'due' && due === -1) {
        due = timeAt(bytes, end);
        if (due === -1) return undefined;
      } else {
        return undefined;
      }
      at = end;
    } while (bytes[at] === COMMA);

    if (bytes[at] !== BRACE_END) return undefined;
    end = at + 1;
    if (process === -1 || type === undefined || f === undefined) return undefined;

    value ??= null;
    if (time === -1) time = UNTIMED;
    const event =
      key == null ? { index, process, type, f, value, time } : { index, process, type, f, key, value, time };
    if (node == null && error == null && due === -1) return event;
    return {
      ...event,
      ...(node == null ? {} : { node }),
      ...(error == null ? {} : { error }),
      ...(due === -1 ? {} : { due }),
    };
  };

  let lastBytes: Uint8Array | undefined;
  let view = new DataView<ArrayBufferLike>(new ArrayBuffer(0));
  return {
    read(bytes, from) {
      waiting = 0;
      hasNumberKey = false;
      if (bytes !== lastBytes) {
        lastBytes = bytes;
        view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
      }
      return read(bytes, view, from);
    },
    end: () => end,
    hasNumberKey: () => hasNumberKey,
  };
}
