/** A message of a later epoch than the first begins with this byte and the number of its epoch; those of the first are bare. */
const epochTag = 250;
const headBytes = 5;
/** How epochs ended: for peers that are behind. It belongs to no epoch. */
const closingsTag = 251;

export function framed(epoch: number, message: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(headBytes + message.length);
  bytes[0] = epochTag;
  new DataView(bytes.buffer).setUint32(1, epoch);
  bytes.set(message, headBytes);
  return bytes;
}

const isFramed = (bytes: Uint8Array): boolean => bytes[0] === epochTag && bytes.length >= headBytes;

/** @param first the epoch whose messages are bare */
export const epochOfMessage = (bytes: Uint8Array, first: number): number =>
  isFramed(bytes) ? new DataView(bytes.buffer, bytes.byteOffset).getUint32(1) : first;

export const unframed = (bytes: Uint8Array): Uint8Array => (isFramed(bytes) ? bytes.subarray(headBytes) : bytes);

/** @param closings as `writeClosings` gives them */
export function closingsMessage(closings: Uint8Array): Uint8Array {
  const message = new Uint8Array(1 + closings.length);
  message[0] = closingsTag;
  message.set(closings, 1);
  return message;
}

export const tellsClosings = (message: Uint8Array): boolean => message[0] === closingsTag;

export const closingsIn = (message: Uint8Array): Uint8Array => message.subarray(1);
