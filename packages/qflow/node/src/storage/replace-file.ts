import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { realFiles, syncDirectory } from './files.ts';

/** Whole or not at all, whatever happens meanwhile. Readable by its owner alone, unless told otherwise: it may hold keys. */
export function replaceFile(path: string, text: string, mode = 0o600): void {
  const temporary = `${path}.new`;
  const file = openSync(temporary, 'w', mode);
  try {
    // Unlike writeSync, it does not stop at a short write.
    writeFileSync(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(temporary, path);
  syncDirectory(realFiles, dirname(path));
}
