import type { Json } from '@qflow/ports';
import type { Codec } from './codec.ts';
import { Malformed } from './malformed.ts';
import type { Reader } from './reader.ts';
import { text } from './scalars.ts';
import type { Writer } from './writer.ts';

/** Deeper values are refused: reading them would meet the end of the machine's own stack somewhere. */
export const greatestJsonDepth = 64;

const tags = { null: 0, false: 1, true: 2, number: 3, string: 4, list: 5, object: 6 } as const;

const floatBytes = new Uint8Array(8);
const floatView = new DataView(floatBytes.buffer);

/** A finite number as the eight bytes of IEEE 754 binary64, highest first. There is one zero. */
export const float64: Codec<number> = {
  write(writer, value) {
    if (!Number.isFinite(value)) {
      throw new Malformed('', 'has to be a finite number');
    }
    floatView.setFloat64(0, value === 0 ? 0 : value);
    writer.bytes(floatBytes);
  },
  read(reader) {
    floatBytes.set(reader.copy(8));
    const value = floatView.getFloat64(0);
    if (!Number.isFinite(value) || Object.is(value, -0)) {
      throw new Malformed('', 'has to be a finite number, and no negative zero');
    }
    return value;
  },
};

/** Any JSON value that takes at most `atMost` bytes. An object's fields stand in the order of their UTF-16 code units. */
export function json(bounds: { atMost: number }): Codec<Json> {
  const content = text({ atMost: bounds.atMost });
  return {
    write(writer, value) {
      const before = writer.length;
      writeValue(content, writer, value, 0);
      if (writer.length - before > bounds.atMost) {
        throw new Malformed('', `has to be at most ${bounds.atMost} bytes long`);
      }
    },
    read(reader) {
      const before = reader.left;
      const value = readValue(content, reader, 0);
      if (before - reader.left > bounds.atMost) {
        throw new Malformed('', `has to be at most ${bounds.atMost} bytes long`);
      }
      return value;
    },
  };
}

function writeValue(content: Codec<string>, writer: Writer, value: Json, depth: number): void {
  if (depth > greatestJsonDepth) {
    throw new Malformed('', `is nested more than ${greatestJsonDepth} deep`);
  }
  if (value === null) {
    writer.byte(tags.null);
  } else if (typeof value === 'boolean') {
    writer.byte(value ? tags.true : tags.false);
  } else if (typeof value === 'number') {
    writer.byte(tags.number);
    float64.write(writer, value);
  } else if (typeof value === 'string') {
    writer.byte(tags.string);
    content.write(writer, value);
  } else if (isList(value)) {
    writer.byte(tags.list);
    writer.uint(value.length);
    for (const item of value) {
      writeValue(content, writer, item, depth + 1);
    }
  } else if (typeof value === 'object') {
    const names = Object.keys(value).sort();
    writer.byte(tags.object);
    writer.uint(names.length);
    for (const name of names) {
      content.write(writer, name);
      writeValue(content, writer, value[name] as Json, depth + 1);
    }
  } else {
    throw new Malformed('', 'has to be a JSON value');
  }
}

function readValue(content: Codec<string>, reader: Reader, depth: number): Json {
  if (depth > greatestJsonDepth) {
    throw new Malformed('', `is nested more than ${greatestJsonDepth} deep`);
  }
  const tag = reader.byte();
  switch (tag) {
    case tags.null:
      return null;
    case tags.false:
      return false;
    case tags.true:
      return true;
    case tags.number:
      return float64.read(reader);
    case tags.string:
      return content.read(reader);
    case tags.list: {
      const items: Json[] = [];
      for (let left = reader.uint(); left > 0; left -= 1) {
        items.push(readValue(content, reader, depth + 1));
      }
      return items;
    }
    case tags.object: {
      const fields: [string, Json][] = [];
      for (let left = reader.uint(); left > 0; left -= 1) {
        const name = content.read(reader);
        const last = fields.at(-1);
        if (last !== undefined && last[0] >= name) {
          throw new Malformed('', 'has fields out of their order');
        }
        fields.push([name, readValue(content, reader, depth + 1)]);
      }
      // Defines each field, also one named "__proto__".
      return Object.fromEntries(fields);
    }
    default:
      throw new Malformed('', `${tag} is no kind of JSON value`);
  }
}

/** `Array.isArray` does not tell read-only lists from objects. */
export const isList = (value: Json): value is readonly Json[] => Array.isArray(value);
