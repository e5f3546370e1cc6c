import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { OpenVolume } from './volume.ts';

/** A plain directory. Writes that were never synced survive a kill here, since the page cache does. */
export const directoryVolume: OpenVolume = async (_, path) => ({
  path,

  async wipe() {
    await rm(path, { recursive: true, force: true });
    await mkdir(path, { recursive: true, mode: 0o700 });
  },

  async usedBytes() {
    const entries = await readdir(path, { withFileTypes: true, recursive: true });
    const files = entries.filter((entry) => entry.isFile());
    const sizes = await Promise.all(files.map((file) => stat(join(file.parentPath, file.name))));
    return sizes.reduce((total, { size }) => total + size, 0);
  },

  close: async () => undefined,
});
