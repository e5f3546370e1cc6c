import type { StepOutcome } from '@qflow/ports';

type Completed = Extract<StepOutcome, { readonly outcome: 'completed' }>;

/** A row of short steps fits. One with large outputs ends when the box is full. */
const boxBytes = 128 * 1024;
const newline = 0x0a;

export const newBoxMemory = (): SharedArrayBuffer => new SharedArrayBuffer(boxBytes);

/**
 * Lines of JSON in memory that two threads share: a worker puts outcomes in, and the main thread takes them out when it likes.
 * A message would wake the main thread for each step, which costs a busy node more than a short step does.
 */
export class OutcomeBox {
  /** How many bytes are whole lines. */
  readonly #filled: Int32Array;
  readonly #lines: Buffer;
  #taken = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#filled = new Int32Array(memory, 0, 1);
    this.#lines = Buffer.from(memory, this.#filled.byteLength);
  }

  /** False: there is no room for it. */
  put(outcome: Completed): boolean {
    const line = `${JSON.stringify({ ...outcome, encoding: Buffer.from(outcome.encoding).toString('base64') })}\n`;
    const at = Atomics.load(this.#filled, 0);
    if (at + Buffer.byteLength(line) > this.#lines.length) {
      return false;
    }
    Atomics.store(this.#filled, 0, at + this.#lines.write(line, at));
    return true;
  }

  /** The oldest one that was not taken yet. */
  take(): Completed | undefined {
    if (this.#taken === Atomics.load(this.#filled, 0)) {
      return undefined;
    }
    const end = this.#lines.indexOf(newline, this.#taken);
    const line = JSON.parse(this.#lines.toString('utf8', this.#taken, end));
    this.#taken = end + 1;
    return { ...line, encoding: new Uint8Array(Buffer.from(line.encoding, 'base64')) };
  }

  /** For the one who takes, while the other puts nothing. */
  clear(): void {
    this.#taken = 0;
    Atomics.store(this.#filled, 0, 0);
  }
}
