import { crc32 } from 'node:zlib';

/** Messages of experiments begin with what no message of the engine begins with. */
const tag = 255;
/** Tag (1 byte), checksum of the rest (4), probe (4), number (4), when it was sent (8); big-endian, then padding. */
const headBytes = 21;

export interface ProbeMessage {
  readonly probe: number;
  /** Place in the order of sending, from 0. */
  readonly number: number;
  /** On the monotonic clock that all processes of a machine share. */
  readonly sentNs: bigint;
}

/** A message that no peer makes anything of. */
export function fillerOf(bytes: number): Uint8Array {
  const message = new Uint8Array(bytes);
  message[0] = tag;
  message[1] = 1;
  return message;
}

export const isProbe = (message: Uint8Array): boolean => message[0] === tag;

/** @param bytes how large it is at the least */
export function writeProbe({ probe, number, sentNs }: ProbeMessage, bytes: number): Uint8Array {
  const message = Buffer.alloc(Math.max(headBytes, bytes));
  message[0] = tag;
  message.writeUInt32BE(probe, 5);
  message.writeUInt32BE(number, 9);
  message.writeBigUInt64BE(sentNs, 13);
  message.writeUInt32BE(crc32(message.subarray(5)), 1);
  return message;
}

/** Null for one that was garbled on its way. */
export function readProbe(message: Uint8Array): ProbeMessage | null {
  const bytes = Buffer.from(message.buffer, message.byteOffset, message.byteLength);
  if (bytes.length < headBytes || crc32(bytes.subarray(5)) !== bytes.readUInt32BE(1)) {
    return null;
  }
  return { probe: bytes.readUInt32BE(5), number: bytes.readUInt32BE(9), sentNs: bytes.readBigUInt64BE(13) };
}
