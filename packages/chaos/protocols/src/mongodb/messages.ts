import type { DeserializeOptions } from 'bson';
import { type Grammar, MAX_TEXT } from '../wire/framer.ts';
import { bson, type Document, LENIENT } from './bson.ts';

const OP_REPLY = 1;
const OP_QUERY = 2004;
const OP_MSG = 2013;
const CHECKSUM_PRESENT = 1;
const MORE_TO_COME = 2;
/** The length, the id, the id of the request, the opcode and the flags. */
const HEAD_BYTES = 20;
/** The `maxMessageSizeBytes` of every server. */
const MAX_BYTES = 48_000_000;

export interface Head {
  readonly id: number;
  readonly responseTo: number;
  /** An OP_QUERY or OP_REPLY. Drivers still send their first hello in this way. */
  readonly isLegacy: boolean;
  /** A request gets no reply, and a reply is followed by another. */
  readonly hasMore: boolean;
}

export const isRequest = (bytes: Buffer): boolean =>
  bytes.length >= 16 && bytes.readInt32LE(8) === 0 && [OP_MSG, OP_QUERY].includes(bytes.readInt32LE(12));

/** The bytes of the next message. Undefined: the stream is something else. */
export function* message(keepsBody = true): Grammar<Buffer | undefined> {
  const head = Buffer.from(yield HEAD_BYTES, 'latin1');
  const size = head.readInt32LE(0);
  if (size <= HEAD_BYTES || size > MAX_BYTES || ![OP_MSG, OP_QUERY, OP_REPLY].includes(head.readInt32LE(12))) return;
  const parts = [head];
  for (let left = size - HEAD_BYTES; left > 0; left -= MAX_TEXT) {
    const part = yield Math.min(left, MAX_TEXT);
    if (keepsBody) parts.push(Buffer.from(part, 'latin1'));
  }
  return Buffer.concat(parts);
}

export function headOf(bytes: Buffer): Head {
  const isLegacy = bytes.readInt32LE(12) !== OP_MSG;
  const hasMore = !isLegacy && (bytes.readInt32LE(16) & MORE_TO_COME) !== 0;
  return { id: bytes.readInt32LE(4), responseTo: bytes.readInt32LE(8), isLegacy, hasMore };
}

/** Only the number of found documents matters, so they stay bytes. */
const SHALLOW = { useBigInt64: true, fieldsAsRaw: { firstBatch: true, nextBatch: true } };

/** The command or reply, with each sequence of documents as a list. Undefined: it is malformed. */
export function bodyOf(bytes: Buffer, options: DeserializeOptions = SHALLOW): Document | undefined {
  const documentAt = (at: number): Document =>
    bson.deserialize(bytes.subarray(at, at + bytes.readUInt32LE(at)), { ...LENIENT, ...options });
  try {
    const opcode = bytes.readInt32LE(12);
    if (opcode === OP_REPLY) return documentAt(HEAD_BYTES + 16);
    if (opcode === OP_QUERY) return documentAt(bytes.indexOf(0, HEAD_BYTES) + 9);
    let body: Document | undefined;
    const sequences: Record<string, Document[]> = {};
    const end = bytes.length - (bytes.readInt32LE(16) & CHECKSUM_PRESENT ? 4 : 0);
    for (let at = HEAD_BYTES, next = at; at < end; at = next) {
      next = at + 1 + bytes.readUInt32LE(at + 1);
      if (bytes[at] === 0) body = documentAt(at + 1);
      if (bytes[at] !== 1) continue;
      const nameEnd = bytes.indexOf(0, at + 5);
      const documents: Document[] = [];
      for (let one = nameEnd + 1; one < next; one += bytes.readUInt32LE(one)) documents.push(documentAt(one));
      sequences[bytes.toString('utf8', at + 5, nameEnd)] = documents;
    }
    return body && { ...body, ...sequences };
  } catch {
    return undefined;
  }
}

/** An OP_MSG, or in the legacy form an OP_REPLY. */
export function encode(body: Document, { id = 0, responseTo = 0, isLegacy, hasMore }: Partial<Head>): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(HEAD_BYTES + (isLegacy ? 16 : 1)), bson.serialize(body)]);
  const rest = isLegacy ? [OP_REPLY, 0, 0, 0, 0, 1] : [OP_MSG, hasMore ? MORE_TO_COME : 0];
  for (const [at, word] of [bytes.length, id, responseTo, ...rest].entries()) bytes.writeInt32LE(word, 4 * at);
  return bytes;
}

export const replyTo = ({ id, isLegacy }: Head, body: Document): Buffer => encode(body, { responseTo: id, isLegacy });

export const nameOf = (command: Document): string => Object.keys(command)[0] ?? '';
