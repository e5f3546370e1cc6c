import type { Json } from '@qflow/ports';
import { eventKind } from './event-kind.ts';
import type { Journal } from './journal.ts';

/** A running digest over all that happens in a world: two runs are the same run if and only if these agree (64 bits). */
export class Fingerprint {
  /** Writes down what goes in, when a run is to be compared with another; null in all other runs. */
  readonly #journal: Journal | null;
  #low = 0x9e37_79b9 | 0;
  #high = 0x85eb_ca6b | 0;
  readonly #time = new Float64Array(1);
  readonly #timeWords = new Int32Array(this.#time.buffer);
  #lastBytes: Uint8Array | null = null;
  #lastBytesWord = 0;
  #lastText = '';
  #lastTextWord = 0;

  constructor(journal: Journal | null = null) {
    this.#journal = journal;
  }

  /** An event has come. @param node −1 for nobody in particular */
  event(atMs: number, kind: number, node: number): void {
    this.#number(atMs);
    this.#word((kind << 16) ^ node);
    this.#journal?.event(atMs, kind, node);
  }

  /** Time has passed without an event: what is done from outside next is done then. */
  rests(atMs: number): void {
    this.#journal?.rests(atMs);
  }

  sent(from: number, to: number, message: Uint8Array): void {
    this.#word((from << 16) ^ to);
    const digest = this.#bytes(message);
    this.#journal?.action(from, () => `sends ${message.length} bytes to node ${to} (${hex(digest)})`);
  }

  appended(node: number, record: Uint8Array): void {
    this.#word((eventKind.append << 16) ^ node);
    const digest = this.#bytes(record);
    this.#journal?.action(node, () => `appends ${record.length} bytes (${hex(digest)})`);
  }

  synced(node: number, records: number): void {
    this.#word((eventKind.sync << 16) ^ node);
    this.#word(records);
    this.#journal?.action(node, () => `syncs ${records} records`);
  }

  traced(node: number, event: string, value: Json): void {
    this.#word((eventKind.trace << 16) ^ node);
    this.#text(event);
    this.#json(value);
    this.#journal?.action(node, () => `says ${event} ${JSON.stringify(value)}`);
  }

  /** Something done from outside. */
  action(name: string, node: number): void {
    this.#word((eventKind.control << 16) ^ node);
    this.#text(name);
    this.#journal?.action(node, () => `undergoes ${name}`);
  }

  /** 16 hexadecimal digits. */
  toString(): string {
    return hex(this.#high) + hex(this.#low);
  }

  #word(value: number): void {
    this.#low = Math.imul(rotate(this.#low ^ value, 13), 0x85eb_ca77) + 0x165667b1;
    this.#high = Math.imul(rotate(this.#high + value, 17) ^ this.#low, 0xc2b2_ae3d);
  }

  #number(value: number): void {
    this.#time[0] = value;
    this.#word(this.#timeWords[0] as number);
    this.#word(this.#timeWords[1] as number);
  }

  #bytes(value: Uint8Array): number {
    // A broadcast hands the same bytes to every link: one reading of them is enough.
    if (value !== this.#lastBytes) {
      let word = value.length;
      for (let index = 0; index < value.length; index += 1) {
        word = Math.imul(word ^ (value[index] as number), 0x0100_0193);
      }
      this.#lastBytes = value;
      this.#lastBytesWord = word;
    }
    this.#word(this.#lastBytesWord);
    return this.#lastBytesWord;
  }

  #text(value: string): void {
    if (value.length < longText) {
      this.#word(wordOf(value));
      return;
    }
    // Digests, mostly: what happens next is often about the same block.
    if (value !== this.#lastText) {
      this.#lastText = value;
      this.#lastTextWord = wordOf(value);
    }
    this.#word(this.#lastTextWord);
  }

  /** In the order of the fields as they come: another order is another run. */
  #json(value: Json): void {
    if (typeof value === 'string') {
      this.#text(value);
    } else if (typeof value === 'number') {
      this.#number(value);
    } else if (value === null || typeof value === 'boolean') {
      this.#word(value === null ? 2 : Number(value));
    } else if (Array.isArray(value)) {
      this.#word(value.length);
      for (const item of value) {
        this.#json(item);
      }
    } else {
      for (const name in value) {
        this.#text(name);
        this.#json((value as { readonly [key: string]: Json })[name] as Json);
      }
      this.#word(3);
    }
  }
}

const longText = 64;

function wordOf(text: string): number {
  let word = text.length;
  for (let index = 0; index < text.length; index += 1) {
    word = Math.imul(word ^ text.charCodeAt(index), 0x0100_0193);
  }
  return word;
}

const rotate = (value: number, by: number): number => (value << by) | (value >>> (32 - by));
const hex = (word: number): string => (word >>> 0).toString(16).padStart(8, '0');
