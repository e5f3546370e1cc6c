import type { Digest } from '@qflow/ports';

/** Whole numbers below 2^32 that the name alone decides, eight at the most: the same in simulation and on a machine. */
export function drawsOf(hash: (bytes: Uint8Array) => Digest, name: string): () => number {
  const digest = hash(new TextEncoder().encode(name));
  const words = new DataView(digest.buffer, digest.byteOffset, digest.byteLength);
  let place = 0;
  return () => {
    place += 4;
    return words.getUint32(place - 4);
  };
}

/** From 0 to 1. */
export const unit = (drawn: number): number => drawn / 2 ** 32;
