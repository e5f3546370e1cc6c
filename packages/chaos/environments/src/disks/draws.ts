import { createHash } from 'node:crypto';

/** An integer from `first` to `last`, both included. */
export type Draw = (first: number, last: number) => number;

/** Seeded draws without the simulation package, which the file server would have to load at every mount. */
export function drawsOf(seed: number): Draw {
  let count = 0;
  return (first, last) =>
    first + (createHash('sha256').update(`${seed}/${count++}`).digest().readUIntLE(0, 6) % (last - first + 1));
}
