import type { Digest } from '@qflow/ports';
import { Recent } from '../recent.ts';

/** What a nullify vote names, which speaks of no block. */
export const noDigest: Digest = new Uint8Array(32);

const codeOf = (digit: number): number => (digit < 10 ? 48 + digit : 87 + digit);
const firstCodes = Uint8Array.from({ length: 256 }, (_, byte) => codeOf(byte >> 4));
const secondCodes = Uint8Array.from({ length: 256 }, (_, byte) => codeOf(byte & 15));
/** Those of the digits of one digest: made into a text at once, which is several times as fast as joining pairs. */
const codes = new Array<number>(64).fill(0);

/** Lower-case hex: a digest as a key of a map, and as people read it. */
export function hex(bytes: Uint8Array): string {
  if (codes.length !== 2 * bytes.length) {
    codes.length = 2 * bytes.length;
  }
  for (let index = 0; index < bytes.length; index += 1) {
    const byte = bytes[index] as number;
    codes[2 * index] = firstCodes[byte] as number;
    codes[2 * index + 1] = secondCodes[byte] as number;
  }
  return String.fromCharCode.apply(null, codes);
}

/** Those of digests lately asked for: a block's is asked for with each vote and each certificate that names it. */
const keys = new Recent<string>(256);

/** As `hex`, for a digest that never changes. */
export function keyOf(digest: Digest): string {
  let key = keys.get(digest);
  if (key === undefined) {
    key = hex(digest);
    keys.set(digest, key);
  }
  return key;
}

export function sameDigest(one: Digest, other: Digest): boolean {
  if (one === other) {
    return true;
  }
  for (let index = 0; index < 32; index += 1) {
    if (one[index] !== other[index]) {
      return false;
    }
  }
  return true;
}
