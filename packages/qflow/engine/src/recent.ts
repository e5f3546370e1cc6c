import { sameBytes } from './codec/bytes.ts';
import type { Hash } from './merkle/domain.ts';

/**
 * What all who hash by one function have in common: the nodes of one simulated world, or the one node of a process. It goes
 * when they do.
 */
export function perHash<Value>(make: (hash: Hash) => Value): (hash: Hash) => Value {
  const made = new WeakMap<Hash, Value>();
  return (hash) => getOrMake(made, hash, make);
}

/** The value under this key, which is made and kept if there is none yet. */
export function getOrMake<Key, Value>(
  kept: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  make: (key: Key) => Value,
): Value {
  let value = kept.get(key);
  if (value === undefined) {
    value = make(key);
    kept.set(key, value);
  }
  return value;
}

const longBytes = 1_024;
const placesForLong = 128;
/** A request begins with its client and sequence. What follows in long ones may be all alike. */
const headBytes = 96;

/**
 * What was worked out of byte arrays lately, found again by the arrays themselves, and only where asked for by others with the same
 * content. The content says where to look, so a look costs a few reads, and an array that has left its place to another is
 * worked out anew. The arrays must not change. Long ones have few places: what is kept alive here is bounded.
 */
export class Recent<Value> {
  readonly #arrays: (Uint8Array | null)[];
  readonly #values: (Value | undefined)[];

  readonly #knowsCopies: boolean;
  /** One array is mostly asked for several times in a row. */
  #lastPlace = 0;

  /**
   * @param places a power of two
   * @param knowsCopies whether another array with the same content finds the same. Long ones never do: to compare them takes longer
   * than most things that are worked out of them.
   */
  constructor(places: number, { knowsCopies = false } = {}) {
    this.#knowsCopies = knowsCopies;
    this.#arrays = new Array<Uint8Array | null>(places).fill(null);
    this.#values = new Array<Value | undefined>(places).fill(undefined);
  }

  get(array: Uint8Array): Value | undefined {
    if (this.#arrays[this.#lastPlace] === array) {
      return this.#values[this.#lastPlace];
    }
    const place = this.#placeOf(array);
    this.#lastPlace = place;
    const found = this.#arrays[place] as Uint8Array | null;
    const isThere = found === array || (this.#knowsCopies && found !== null && isShortCopy(found, array));
    return isThere ? this.#values[place] : undefined;
  }

  set(array: Uint8Array, value: Value): void {
    const place = this.#placeOf(array);
    this.#arrays[place] = array;
    this.#values[place] = value;
  }

  /** From eight of its bytes, spread over it. Where copies count, from up to 128: requests of one client differ in very few. */
  #placeOf(array: Uint8Array): number {
    const { length } = array;
    const step = (length >> (this.#knowsCopies ? 7 : 3)) + 1;
    let mixed = length;
    for (let index = length - 1; index >= 0; index -= step) {
      mixed = mix(mixed, array[index] as number);
    }
    if (length <= longBytes) {
      return mixed & (this.#arrays.length - 1);
    }
    for (let index = 0; index < headBytes; index += 1) {
      mixed = mix(mixed, array[index] as number);
    }
    return mixed & (Math.min(placesForLong, this.#arrays.length) - 1);
  }
}

function mix(before: number, byte: number): number {
  const mixed = Math.imul(before ^ byte, 0x9e37_79b1);
  return mixed ^ (mixed >>> 15);
}

const isShortCopy = (one: Uint8Array, other: Uint8Array): boolean => one.length <= longBytes && sameBytes(one, other);
