import type { Grammar } from '../wire/framer.ts';

/** A payload of this length continues in the next packet. */
export const MAX_PAYLOAD = 0xff_ffff;

export interface Packet {
  /** The start of the payload. */
  readonly body: string;
  readonly length: number;
  readonly sequence: number;
}

export function* packet(): Grammar<Packet> {
  const header = new Fields(yield 4);
  let length = header.int(3);
  const body = yield length;
  for (let part = length; part === MAX_PAYLOAD; length += part) {
    part = new Fields(yield 4).int(3);
    yield part;
  }
  return { body, length, sequence: header.int(1) };
}

export function encode(body: string, sequence = 0): Buffer {
  const bytes = Buffer.from(`\0\0\0${String.fromCharCode(sequence)}${body}`, 'latin1');
  bytes.writeUIntLE(body.length, 0, 3);
  return bytes;
}

/** Reads the fields of a payload in order. Beyond its end every number is zero. */
export class Fields {
  readonly #body: string;
  at: number;

  constructor(body: string, at = 0) {
    this.#body = body;
    this.at = at;
  }

  int(bytes: number): number {
    let value = 0;
    for (let index = 0; index < bytes; index += 1) value += (this.#body.charCodeAt(this.at++) || 0) * 256 ** index;
    return value;
  }

  /** A length-encoded integer. */
  count(): number {
    const first = this.int(1);
    return first < 0xfc ? first : this.int([2, 3, 8, 0][first - 0xfc]!);
  }

  text(bytes: number): string {
    return this.#body.slice(this.at, this.skip(bytes).at);
  }

  skip(bytes: number): this {
    this.at += bytes;
    return this;
  }

  /** The types of so many parameters. They have names where the connection has query attributes. */
  types(count: number, hasNames: boolean): number[] {
    const types: number[] = [];
    while (types.length < count && this.at < this.#body.length) {
      types.push(this.int(2) & 0xff);
      if (hasNames) this.skip(this.count());
    }
    return types;
  }
}

export interface Capabilities {
  /** Set where the rest of the connection cannot be read: `unknown` for compression, or a protocol before 4.1. */
  readonly opaque?: 'tls' | 'unknown' | undefined;
  readonly deprecatesEof: boolean;
  readonly hasAttributes: boolean;
}

const flags = {
  compress: 1 << 5,
  protocol41: 1 << 9,
  ssl: 1 << 11,
  deprecateEof: 1 << 24,
  zstd: 1 << 26,
  attributes: 1 << 27,
};

/** A capability counts where both sides have it. */
export function negotiated(greeting: string, response: string): Capabilities {
  // The server's version, the id of the connection, eight bytes of salt and a filler come first.
  const offer = new Fields(greeting, greeting.indexOf('\0') + 14);
  const both = (offer.int(2) | (offer.skip(3).int(2) << 16)) & new Fields(response).int(4);
  const has = (flag: keyof typeof flags) => (both & flags[flag]) !== 0;
  const isReadable = has('protocol41') && !has('compress') && !has('zstd');
  return {
    opaque: has('ssl') ? 'tls' : isReadable ? undefined : 'unknown',
    deprecatesEof: has('deprecateEof'),
    hasAttributes: has('attributes'),
  };
}

const DOUBLE = 5;
/** The bytes of a binary value by its type. All other types state their length. */
const fixedBytes: Partial<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 4: 4, 5: 8, 6: 0, 8: 8, 9: 4, 13: 2 };

/** Reads bound values as text. @param known the types of the last execution, which a caller need not send again */
export function parametersIn(fields: Fields, count: number, hasNames: boolean, known: readonly number[] = []) {
  const nulls = fields.text(Math.ceil(count / 8));
  const types = count > 0 && fields.int(1) === 1 ? fields.types(count, hasNames) : known;
  const values = types.map((type, index) => {
    if (nulls.charCodeAt(index >> 3) & (1 << (index & 7))) return '';
    const bytes = fields.text(fixedBytes[type] ?? fields.count());
    if (type === DOUBLE && bytes.length === 8) return String(Buffer.from(bytes, 'latin1').readDoubleLE());
    return type in fixedBytes ? String(new Fields(bytes).int(bytes.length)) : bytes;
  });
  return { types, values };
}

/** The payload of a COM_QUERY. */
export const queryOf = (sql: string, { hasAttributes }: Capabilities): string =>
  (hasAttributes ? '\x03\0\x01' : '\x03') + sql;

/** The SQL of a COM_QUERY. */
export function queryText(body: string, { hasAttributes }: Capabilities): string {
  if (!hasAttributes) return body.slice(1);
  const fields = new Fields(body, 1);
  const count = fields.count();
  parametersIn(fields.skip(1), count, true);
  return body.slice(fields.at);
}

/** The part of a COM_STMT_EXECUTE that binds types: a flag, and the types unless they are those of the last execution. */
export function bindingOf(body: string, parameters: number, { hasAttributes }: Capabilities) {
  const fields = new Fields(body, 10);
  const count = hasAttributes ? fields.count() : parameters;
  const start = fields.skip(Math.ceil(count / 8)).at;
  const hasTypes = fields.int(1) === 1;
  if (hasTypes) fields.types(count, hasAttributes);
  return { start, types: hasTypes ? body.slice(start, fields.at) : undefined };
}
