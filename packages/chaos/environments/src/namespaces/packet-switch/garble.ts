/**
 * Changes the payload of TCP and UDP packets, and gives them a checksum that fits.
 *
 * Each change keeps the length, so that the sequence numbers of TCP stay right. `abcd` may become `abcf` by a flipped bit, or `cdab` by a
 * swap. A repeat replaces it by the last payload of the same length, which replays a message where messages fill packets of their own.
 */
import type { Draw } from '@qflow/links';
import { programBytesOf, renewChecksum } from './frame.ts';

/** For one direction between two nodes. */
export class Garbler {
  /** The last payload of each length. */
  readonly #earlier = new Map<number, Uint8Array>();

  /** Has to see every packet, and changes the packet itself. Returns whether it did. */
  garble(packet: Uint8Array, share: number, draw: Draw): boolean {
    const payload = programBytesOf(packet);
    if (payload.length === 0) return false;
    const original = Uint8Array.from(payload);
    const earlier = this.#earlier.get(payload.length);
    this.#earlier.set(payload.length, original);
    if (draw() >= share) return false;

    const [way, half] = [draw() * 3, payload.length >> 1];
    if (way < 1) payload.set(earlier ?? original);
    else if (way < 2) payload.set([...original.subarray(half), ...original.subarray(0, half)]);
    // A flip also takes the place of a repeat or a swap that has changed nothing.
    if (Buffer.compare(payload, original) === 0) {
      const bit = Math.floor(draw() * payload.length * 8);
      payload[bit >> 3]! ^= 1 << (bit & 7);
    }
    renewChecksum(packet);
    return true;
  }
}
