import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncDirectory } from './synced-lines.ts';

/**
 * Writes a small file of the tool's state, durable before it resolves; readers see the whole of it or none.
 * Root writes these into the folders of other accounts too. There write-file-atomic would follow a planted link to any file.
 */
export async function writeWholeFile(path: string, value: unknown, mode = 0o600): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const temporary = `${path}.${process.pid}.part`;
  const file = await open(temporary, 'w', 0o600);
  try {
    // The umask must not hide a file that is meant for all.
    if (mode !== 0o600) await file.chmod(mode);
    await file.writeFile(`${JSON.stringify(value)}\n`);
    await file.datasync();
  } finally {
    await file.close();
  }
  await rename(temporary, path);
  syncDirectory(dirname(path));
}

/** Removes it for good. Done already when it is not there. */
export async function removeWholeFile(path: string): Promise<boolean> {
  try {
    await rm(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return false;
    }
    throw error;
  }
  syncDirectory(dirname(path));
  return true;
}
