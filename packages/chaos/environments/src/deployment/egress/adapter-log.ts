import { closeSync, openSync, readSync, statSync } from 'node:fs';
import type { EgressLine } from '@qflow/adapters';
import { Attempts, targetOf } from './attempts.ts';

const CHUNK_BYTES = 65_536;
const MOST_LINE_BYTES = 4_096;
const MOST_PIDS = 65_536;

/** The lines that the adapters of one node have written so far. */
export class AdapterLog {
  readonly attempts = new Attempts();
  /** The processes that have an adapter. */
  readonly pids = new Set<number>();
  /** Native code has opened a connection to each while it passed, and no adapter can cut that. */
  readonly nativeAddresses = new Set<string>();
  readonly #path: string;
  #offset = 0;
  #partial = Buffer.alloc(0);

  constructor(path: string) {
    this.#path = path;
  }

  /** Costs one `stat` where the file has not grown. */
  read(): this {
    const size = statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0;
    if (size < this.#offset) this.#offset = 0;
    if (size === this.#offset) return this;
    const file = openSync(this.#path, 'r');
    try {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      for (let count = 1; count > 0 && this.#offset < size; this.#offset += count) {
        count = readSync(file, chunk, 0, CHUNK_BYTES, this.#offset);
        this.#take(Buffer.concat([this.#partial, chunk.subarray(0, count)]));
      }
    } finally {
      closeSync(file);
    }
    return this;
  }

  #take(bytes: Buffer<ArrayBuffer>): void {
    const end = bytes.lastIndexOf('\n') + 1;
    this.#partial = bytes.subarray(end, end + MOST_LINE_BYTES);
    for (const line of bytes.toString('utf8', 0, end).split('\n').flatMap(parsed)) {
      if ('host' in line) this.attempts.add(line);
      else this.pids.add(line.pid);
      if ('isNative' in line) this.nativeAddresses.add(targetOf(line));
      if (this.pids.size > MOST_PIDS) this.pids.delete(this.pids.values().next().value!);
    }
  }
}

function parsed(line: string): readonly EgressLine[] {
  try {
    const { pid, host, port, isNative } = JSON.parse(line);
    if (typeof host !== 'string' || host === '') return Number.isInteger(pid) ? [{ pid }] : [];
    const isPort = Number.isInteger(port) && port > 0 && port < 65_536;
    const name = host.startsWith('/') ? host : host.toLowerCase();
    return [{ host: name, ...(isPort ? { port } : {}), ...(isNative === true && { isNative }) }];
  } catch {
    return [];
  }
}
