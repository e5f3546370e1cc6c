/** Joins the pieces of a stream to whole messages. Unlike a framer, it holds the bytes of an incomplete one back. */
export class WholeMessages {
  readonly #headerBytes: number;
  readonly #lengthOf: (header: Buffer) => number;
  #rest: Buffer = Buffer.alloc(0);

  /** @param lengthOf gives the bytes of a message with its header */
  constructor(headerBytes: number, lengthOf: (header: Buffer) => number) {
    this.#headerBytes = headerBytes;
    this.#lengthOf = lengthOf;
  }

  get isEmpty(): boolean {
    return this.#rest.length === 0;
  }

  /** Returns the messages that these bytes complete. */
  add(bytes: Buffer): readonly Buffer[] {
    const messages: Buffer[] = [];
    this.#rest = Buffer.concat([this.#rest, bytes]);
    while (this.#rest.length >= this.#headerBytes) {
      const length = Math.max(this.#headerBytes, this.#lengthOf(this.#rest));
      if (this.#rest.length < length) break;
      messages.push(this.#rest.subarray(0, length));
      this.#rest = this.#rest.subarray(length);
    }
    return messages;
  }
}
