import { BSON } from 'mongodb';
import { LENIENT } from './bson.ts';

const DOCUMENT = 3;
const ARRAY = 4;

/** A value as an application would show it in JSON, so that ids and times look as they do in responses. */
function plain(value: unknown): unknown {
  if (value instanceof BSON.UUID) return value.toString();
  if (value instanceof BSON.Binary) return `\\x${value.toString('hex')}`;
  if (value instanceof BSON.Timestamp) return `${value.t}.${value.i}`;
  if (value instanceof BSON.Long || value instanceof BSON.Decimal128) return value.toString();
  return typeof value === 'number' && !Number.isFinite(value) ? String(value) : value;
}

export const jsonOf = (bytes: Buffer): string =>
  JSON.stringify(BSON.deserialize(bytes, LENIENT), function (this: Record<string, unknown>, name, value) {
    return this[name] instanceof Date || this[name] instanceof BSON.ObjectId ? value : plain(this[name]);
  });

/** Serializes to the same bytes again. An object would move the fields whose names are numbers to its front. */
export function exactly(bytes: Buffer, only?: string): Map<string, unknown> {
  const fields = new Map<string, unknown>();
  for (const [type, nameAt, nameBytes, at, size] of BSON.onDemand.parseToElements(bytes)) {
    const name = bytes.toString('utf8', nameAt, nameAt + nameBytes);
    if (only === undefined || name === only) fields.set(name, valueIn(type, bytes.subarray(at, at + size)));
  }
  return fields;
}

function valueIn(type: number, bytes: Buffer): unknown {
  if (type === DOCUMENT) return exactly(bytes);
  if (type === ARRAY) return [...exactly(bytes).values()];
  // The library reads only whole documents, so the value becomes a field without a name.
  const alone = Buffer.concat([Buffer.of(0, 0, 0, 0, type, 0), bytes, Buffer.of(0)]);
  alone.writeInt32LE(alone.length);
  return BSON.deserialize(alone, { ...LENIENT, promoteValues: false })[''];
}

export const idOf = (bytes: Buffer): unknown => exactly(bytes, '_id').get('_id') ?? null;

export const keyOf = (id: unknown): string =>
  id instanceof BSON.ObjectId
    ? id.toHexString()
    : id instanceof BSON.UUID
      ? id.toString()
      : BSON.EJSON.stringify(id, { relaxed: false });
