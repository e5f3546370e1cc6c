import { writeFileSync } from 'node:fs';
import writeFileAtomic from 'write-file-atomic';

/** Replaces a user's file in one step, so that a kill or a full disk leaves the old one whole. It keeps links, owner and mode. */
export function replaceFile(path: string, content: string): void {
  // The library overlooks a short write, as on a full disk, and would rename half a file. `writeFileSync` throws instead.
  writeFileAtomic.sync(path, '', { tmpfileCreated: (temporary) => writeFileSync(temporary, content) });
}
