import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { realFiles, syncDirectory } from './files.ts';

/** Whole or not at all, whatever happens meanwhile. Readable by its owner alone, unless told otherwise: it may hold keys. */
export function replaceFile(path: string, text: string, mode = 0o600, files = realFiles): void {
  const temporary = `${path}.new`;
  const file = files.openSync(temporary, 'w', mode);
  try {
    // Unlike writeSync, it does not stop at a short write.
    writeFileSync(file, text);
    files.fsyncSync(file);
  } finally {
    files.closeSync(file);
  }
  files.renameSync(temporary, path);
  syncDirectory(files, dirname(path));
}
