/**
 * A log that never holds a secret, however the run ends.
 *
 * A program writes to a file without a name, which vanishes with the last process that has it open. The run reads that file, so checks
 * see the text as it was. Ten times a second, its whole lines are masked and appended to the file that has the name. A pipe would do
 * too, but it stops a program while the run is busy, and /dev/stderr cannot be opened through the pipes of Node.js.
 *
 * A login may log its token just before the response from which the run learns it, so each line waits a second for its copy.
 * `WrittenLogs` masks the credentials that the run learns later than that.
 */

import { randomUUID } from 'node:crypto';
import { appendFileSync, closeSync, fstatSync, openSync, readSync, statSync, unlinkSync, writeSync } from 'node:fs';
import { tried } from '../child/unless.ts';
import type { MaskLog } from '../secrets/mask.ts';
import { WrittenLogs } from '../secrets/written-logs.ts';

const COPY_EVERY_MS = 100;
const WAITED_COPIES = 10;
const CHUNK_BYTES = 2 ** 20;
/** A longer line is masked in parts. */
const MOST_LINE_BYTES = 16 * CHUNK_BYTES;

export class LogFile {
  readonly path: string;
  /** For the output of a program. */
  readonly descriptor: number;
  readonly #mask: MaskLog | undefined;
  readonly #timer: NodeJS.Timeout | undefined;
  /** The size at each of the latest turns of the timer. */
  readonly #sizes: number[] = [];
  #copiedBytes = 0;
  #partialLine = '';
  #isClosed = false;

  /** @param mask absent: programs write to the named file itself */
  constructor(path: string, mask?: MaskLog) {
    this.path = path;
    this.#mask = mask;
    const raw = mask === undefined ? path : `${path}.${randomUUID()}`;
    this.descriptor = openSync(raw, 'a+', 0o600);
    if (mask === undefined) return;
    unlinkSync(raw);
    this.#write('');
    const written = WrittenLogs.of(mask);
    tried(() => written.add(path, statSync(path).ino));
    this.#timer = setInterval(() => {
      this.#sizes.push(this.size);
      if (this.#sizes.length > (mask.learned ? WAITED_COPIES : 0)) this.#copyChunk(this.#sizes.shift());
      void written.maskAnew();
    }, COPY_EVERY_MS).unref();
  }

  get size(): number {
    return this.#isClosed ? 0 : fstatSync(this.descriptor).size;
  }

  /** Without the mask. */
  read(start: number, end: number): Buffer {
    const bytes = Buffer.allocUnsafe(this.#isClosed ? 0 : end - start);
    return bytes.length === 0 ? bytes : bytes.subarray(0, readSync(this.descriptor, bytes, 0, bytes.length, start));
  }

  append(text: string): void {
    try {
      if (!this.#isClosed) writeSync(this.descriptor, text);
    } catch {
      // A full disk costs the log, not the run.
    }
  }

  /** Brings the named file up to date. @param withPartialLine its program has ended, or is about to be quoted */
  flush(withPartialLine = false): void {
    const { size } = this;
    let hasMore = true;
    while (hasMore && this.#copiedBytes < size) hasMore = this.#copyChunk();
    if (withPartialLine && this.#partialLine !== '') this.#write(this.#partialLine);
    if (withPartialLine) this.#partialLine = '';
  }

  close(): void {
    if (this.#isClosed) return;
    clearInterval(this.#timer);
    this.flush(true);
    this.#isClosed = true;
    closeSync(this.descriptor);
  }

  /** False where there was nothing to copy. @param end the bytes from there on wait */
  #copyChunk(end = this.size): boolean {
    if (this.#mask === undefined) return false;
    const { size } = this;
    // A program that opens /dev/stderr may empty the file.
    if (size < this.#copiedBytes) this.#copiedBytes = 0;
    if (end <= this.#copiedBytes) return false;
    const bytes = this.read(this.#copiedBytes, Math.min(end, size, this.#copiedBytes + CHUNK_BYTES));
    this.#copiedBytes += bytes.length;
    // Latin-1 keeps every byte that is no credential, also in a log that is no UTF-8.
    const text = this.#partialLine + bytes.toString('latin1');
    const whole = text.length > MOST_LINE_BYTES ? text.length : text.lastIndexOf('\n') + 1;
    this.#partialLine = text.slice(whole);
    if (whole > 0) this.#write(text.slice(0, whole));
    return bytes.length > 0;
  }

  #write(text: string): void {
    try {
      appendFileSync(this.path, this.#mask!(text), { encoding: 'latin1', mode: 0o600 });
    } catch {
      // As in `append`.
    }
  }
}
