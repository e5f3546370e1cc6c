/**
 * Masks a credential in the lines that were written before the run knew it.
 *
 * A seed prints the token of an account, and a test sends it a minute later. The named logs are then searched for that token, and each
 * line that holds it is overwritten in place. So a later SIGKILL finds nothing left to mask, and programs may go on appending.
 */

import { type FileHandle, open } from 'node:fs/promises';
import { escapeRegExp } from 'es-toolkit/string';
import { type MaskLog, spellings } from './mask.ts';
import { isQuotedWord } from './words.ts';

const CHUNK_BYTES = 2 ** 20;

const byMask = new WeakMap<MaskLog, WrittenLogs>();

export class WrittenLogs {
  readonly #mask: MaskLog;
  /** The inode of each log. Its experiment ends by replacing it with a masked copy, which needs no further search. */
  readonly #inodes = new Map<string, number>();
  #searchedCredentials = 0;
  #isSearching = false;

  /** All logs of one run share this object, so it also covers those whose program has ended. */
  static of(mask: MaskLog): WrittenLogs {
    if (!byMask.has(mask)) byMask.set(mask, new WrittenLogs(mask));
    return byMask.get(mask)!;
  }

  private constructor(mask: MaskLog) {
    this.#mask = mask;
  }

  add(path: string, inode: number): void {
    this.#inodes.set(path, inode);
  }

  /** Does nothing unless the run has learned a credential since the last call. Never rejects. */
  async maskAnew(): Promise<void> {
    const { learned } = this.#mask;
    if (this.#isSearching || learned === undefined || learned.size === this.#searchedCredentials) return;
    const fresh = [...learned]
      .slice(this.#searchedCredentials)
      .map((one) => (isQuotedWord(one) ? one.slice(1, -1) : one));
    const pattern = new RegExp(fresh.flatMap(spellings).filter(Boolean).map(escapeRegExp).join('|'));
    this.#searchedCredentials = learned.size;
    this.#isSearching = true;
    for (const path of this.#inodes.keys()) await this.#search(path, pattern).catch(() => this.#inodes.delete(path));
    this.#isSearching = false;
  }

  async #search(path: string, pattern: RegExp): Promise<void> {
    await using file = await open(path, 'r+');
    const { ino, size } = await file.stat();
    if (ino !== this.#inodes.get(path)) return void this.#inodes.delete(path);
    for (let offset = 0; offset < size;) {
      const lines = await linesAt(file, offset, size);
      if (lines === '') return;
      // No line changes its length, since the lines after it stay where they are.
      const masked = (line: string) =>
        pattern.test(line) ? this.#mask(line).padEnd(line.length).slice(0, line.length) : line;
      if (pattern.test(lines)) await file.write(lines.split('\n').map(masked).join('\n'), offset, 'latin1');
      offset += lines.length;
    }
  }
}

/** One chunk of whole lines, or the part of a longer line. Latin-1 gives one character for each byte. */
async function linesAt(file: FileHandle, offset: number, size: number): Promise<string> {
  const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, size - offset));
  const { bytesRead } = await file.read(chunk, 0, chunk.length, offset);
  const text = chunk.toString('latin1', 0, bytesRead);
  return text.slice(0, text.lastIndexOf('\n') + 1) || text;
}
