import type { StoreProtocol } from '../../contract.ts';
import type { StoreError } from '../../failed-call.ts';
import { quietly } from '../../quietly.ts';

const OP_MSG = 2013;
/** After the header, the flags, the kind of the section and the length of its document. */
const FIRST_FIELD_AT = 25;
const BSON = { double: 1, string: 2, document: 3, array: 4, boolean: 8, int32: 16, timestamp: 17, int64: 18 };

function* postgres(chunk: Buffer): Iterable<string> {
  for (let at = 0; at + 5 < chunk.length; at += 1 + chunk.readUInt32BE(at + 1)) {
    if (chunk.toString('latin1', at, at + 2) !== 'E\0') continue;
    const fields = chunk.toString('latin1', at + 5, at + 1 + chunk.readUInt32BE(at + 1)).split('\0');
    yield* fields.filter((field) => /^C[0-9A-Z]{5}$/.test(field)).map((field) => field.slice(1));
  }
}

function* mysql(chunk: Buffer): Iterable<string> {
  for (let at = 0; at + 8 < chunk.length; at += 4 + chunk.readUIntLE(at, 3)) {
    const isError = chunk[at + 4] === 0xff && chunk.toString('latin1', at + 7, at + 8) === '#';
    if (isError) yield String(chunk.readUInt16LE(at + 5));
  }
}

function* redis(chunk: Buffer): Iterable<string> {
  for (let at = 0, end = chunk.indexOf('\r\n'); end > at; end = chunk.indexOf('\r\n', at)) {
    const line = chunk.toString('latin1', at, end);
    if (!/^[-+:$*_#,(=%~>|]/.test(line)) return;
    if (line.startsWith('-')) yield /^-([A-Z]+) /.exec(line)?.[1] ?? 'ERR';
    at = end + 2 + (/^[$=]\d+$/.test(line) ? Number(line.slice(1)) + 2 : 0);
  }
}

function* mongodb(chunk: Buffer): Iterable<string> {
  if (chunk.length < FIRST_FIELD_AT || chunk.readInt32LE(12) !== OP_MSG) return;
  for (let at = FIRST_FIELD_AT; chunk[at];) {
    const valueAt = chunk.indexOf(0, at) + 1;
    if (valueAt === 0) return;
    if (chunk[at] === BSON.int32 && chunk.toString('latin1', at + 1, valueAt) === 'code\0')
      yield String(chunk.readInt32LE(valueAt));
    at = valueAt + bytesOf(chunk[at]!, chunk.subarray(valueAt));
  }
}

/** An error has no field of another type ahead of its code. */
function bytesOf(type: number, value: Buffer): number {
  if (type === BSON.boolean) return 1;
  if (type === BSON.int32) return 4;
  if (type === BSON.string) return 4 + value.readUInt32LE(0);
  if (type === BSON.document || type === BSON.array) return value.readUInt32LE(0);
  return [BSON.double, BSON.timestamp, BSON.int64].includes(type) ? 8 : value.length;
}

const readers = { postgres, mysql, redis, mongodb };

/** The chunk has to begin with a message, as the response to a failed call does. So no connection is followed between probes. */
export const errorsIn = (chunk: Buffer): readonly StoreError[] =>
  (Object.keys(readers) as StoreProtocol[]).flatMap(
    (protocol) => quietly(() => [...readers[protocol](chunk)].map((code) => ({ protocol, code }))) ?? [],
  );
