import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { OpenVolume } from './volume.ts';

/** A plain directory. Writes that were never synced survive a kill here, since the page cache does. */
export const directoryVolume: OpenVolume = async (_, path) => ({
  path,
  wipe: () => emptyDirectory(path),
  usedBytes: () => usedBytesIn(path),
  close: async () => undefined,
});

/** Keeps the directory itself, whose owner and mode the program may need. */
export async function emptyDirectory(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o700 });
  await Promise.all((await readdir(path)).map((name) => rm(join(path, name), { recursive: true, force: true })));
}

export async function usedBytesIn(path: string): Promise<number> {
  const entries = await readdir(path, { withFileTypes: true, recursive: true });
  const files = entries.filter((entry) => entry.isFile());
  const sizes = await Promise.all(files.map((file) => stat(join(file.parentPath, file.name))));
  return sizes.reduce((total, { size }) => total + size, 0);
}
