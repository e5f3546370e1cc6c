import { Misuse } from '@qflow/core';

/** Seeds `first` to `last`, both included. */
export interface SeedRange {
  readonly first: number;
  readonly last: number;
}

export const greatestSeed = 0xffff_ffff;

/** `17..400`. @throws Misuse when it is no range, or holds no seed */
export function seedRangeOf(text: string): SeedRange {
  const match = /^(\d+)\.\.(\d+)$/.exec(text.trim());
  if (match === null) {
    throw new Misuse('--seeds', `--seeds is "${text}"; allowed is FIRST..LAST, both whole numbers, such as 1..100`);
  }
  const [first, last] = [Number(match[1]), Number(match[2])];
  if (first > greatestSeed || last > greatestSeed) {
    throw new Misuse('--seeds', `--seeds is "${text}"; seeds are whole numbers from 0 to ${greatestSeed}`);
  }
  if (first > last) {
    throw new Misuse('--seeds', `--seeds is "${text}", which holds no seed; did you mean ${last}..${first}?`);
  }
  return { first, last };
}

export const seedsIn = ({ first, last }: SeedRange): number => last - first + 1;
