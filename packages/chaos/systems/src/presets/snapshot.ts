import { lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The content of a directory by relative path, parents first. A folder has no content. In memory, so that a killed run leaves none. */
export type Snapshot = readonly { readonly path: string; readonly mode: number; readonly content: Buffer | null }[];

/** @throws RangeError for more than `mostBytes`, and for anything but files and folders */
export function takeSnapshot(directory: string, mostBytes = Number.POSITIVE_INFINITY): Snapshot {
  let bytes = 0;
  const below = (folder: string): Snapshot =>
    readdirSync(join(directory, folder)).flatMap((name) => {
      const path = join(folder, name);
      const stats = lstatSync(join(directory, path));
      const mode = stats.mode & 0o700;
      if (stats.isDirectory()) return [{ path, mode: 0o700, content: null }, ...below(path)];
      bytes += stats.size;
      if (!stats.isFile() || bytes > mostBytes) throw new RangeError(`${path} in ${directory} cannot be copied`);
      return { path, mode, content: readFileSync(join(directory, path)) };
    });
  return below('');
}

export function restoreSnapshot(snapshot: Snapshot, directory: string): void {
  for (const { path, mode, content } of snapshot) {
    if (content === null) mkdirSync(join(directory, path), { mode });
    else writeFileSync(join(directory, path), content, { mode });
  }
}
