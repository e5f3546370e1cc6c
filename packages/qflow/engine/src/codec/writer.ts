/** A buffer of more than this is given back after use. */
const keptBytes = 64 * 1024;

/** From this length on an array is copied only once, into the result: a block would else move with each growth of the buffer. */
const longBytes = 4 * 1024;

/** Bytes under construction. Grows as needed. */
export class Writer {
  #buffer = new Uint8Array(128);
  #length = 0;
  /** Long arrays, each with the place in the buffer before which it belongs. */
  #long: { readonly at: number; readonly bytes: Uint8Array }[] = [];
  #longLength = 0;

  /** Bytes written so far. */
  get length(): number {
    return this.#length + this.#longLength;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#buffer[this.#length++] = value;
  }

  /** @param value must not change before `finish` */
  bytes(value: Uint8Array): void {
    const { length } = value;
    if (length >= longBytes) {
      this.#long.push({ at: this.#length, bytes: value });
      this.#longLength += length;
      return;
    }
    this.#reserve(length);
    if (length <= 64) {
      // The platform's own copying costs more than it saves on digests and the like.
      const buffer = this.#buffer;
      let at = this.#length;
      for (let index = 0; index < length; index += 1) {
        buffer[at++] = value[index] as number;
      }
    } else {
      this.#buffer.set(value, this.#length);
    }
    this.#length += length;
  }

  /** A text of ASCII characters alone. */
  plain(value: string): void {
    this.#reserve(value.length);
    for (let index = 0; index < value.length; index += 1) {
      this.#buffer[this.#length++] = value.charCodeAt(index);
    }
  }

  /** LEB128, seven bits a byte, lowest first. `value` is a whole number from 0 to 2^53 − 1. */
  uint(value: number): void {
    this.#reserve(8);
    let rest = value;
    while (rest >= 0x80) {
      this.#buffer[this.#length++] = (rest % 0x80) | 0x80;
      rest = rest < 0x8000_0000 ? rest >>> 7 : Math.floor(rest / 0x80);
    }
    this.#buffer[this.#length++] = rest;
  }

  /** A copy of what was written. The writer is empty afterwards. */
  finish(): Uint8Array {
    const finished = this.#longLength === 0 ? this.#buffer.slice(0, this.#length) : this.#joined();
    this.#length = 0;
    if (this.#buffer.length > keptBytes) {
      this.#buffer = new Uint8Array(128);
    }
    return finished;
  }

  #joined(): Uint8Array {
    const joined = new Uint8Array(this.length);
    let from = 0;
    let shift = 0;
    for (const { at, bytes } of this.#long) {
      joined.set(this.#buffer.subarray(from, at), from + shift);
      joined.set(bytes, at + shift);
      from = at;
      shift += bytes.length;
    }
    joined.set(this.#buffer.subarray(from, this.#length), from + shift);
    this.#long = [];
    this.#longLength = 0;
    return joined;
  }

  #reserve(more: number): void {
    const needed = this.#length + more;
    if (needed > this.#buffer.length) {
      const larger = new Uint8Array(Math.max(needed, this.#buffer.length * 2));
      larger.set(this.#buffer.subarray(0, this.#length));
      this.#buffer = larger;
    }
  }
}
