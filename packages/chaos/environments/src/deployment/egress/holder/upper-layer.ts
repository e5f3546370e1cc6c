// Before a change, an overlay copies the file and all folders above it into its upper layer. A user namespace knows only one user and
// one group, so that fails for all that belongs to others, such as /var/tmp. These are therefore copied before the overlay is mounted.
import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';

export const MOST_COPIED_BYTES = 2 ** 20;
/** The id under which a user namespace shows all others. */
const UNKNOWN_ID = 65_534;
/** Tests do not write there, and a walk would take long. */
const OF_TOOLS = ['node_modules', '.git', 'site-packages'];

export const isWithin = (folder: string, path: string): boolean =>
  folder === '/' || path === folder || path.startsWith(`${folder}/`);

/** Without its entries. */
export function copyFolderItself(folder: string, target: string): void {
  const { mode, uid, gid } = lstatSync(folder);
  mkdirSync(target, { recursive: true });
  chmodSync(target, mode | constants.S_IRWXU);
  try {
    chownSync(target, uid, gid);
  } catch {
    // An owner that this namespace does not know.
  }
}

/** @param writable further folders that programs write in, beside the project's `directory` */
export function prepareUpperLayer(lower: string, upper: string, directory: string, writable: readonly string[]): void {
  const targetOf = (path: string): string => join(upper, relative(lower, path));
  function copyUp(folder: string): void {
    if (existsSync(targetOf(folder))) return;
    if (folder !== lower) copyUp(dirname(folder));
    copyFolderItself(folder, targetOf(folder));
  }
  /** For a project that a team shares through a group. */
  function copyForeignEntries(folder: string): void {
    for (const path of readdirSync(folder).flatMap((name) => (OF_TOOLS.includes(name) ? [] : join(folder, name)))) {
      if (!isForeignButWritable(path)) continue;
      const stats = lstatSync(path);
      if (stats.isDirectory()) {
        copyUp(path);
        copyForeignEntries(path);
      } else if (stats.isFile() && stats.size <= MOST_COPIED_BYTES)
        cpSync(path, targetOf(path), { preserveTimestamps: true });
    }
  }

  for (const folder of [lower, directory, ...writable]) if (isWithin(lower, folder)) copyUp(folder);
  if (isWithin(lower, directory) && isForeignButWritable(directory)) copyForeignEntries(directory);
}

function isForeignButWritable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | constants.W_OK);
    const { uid, gid } = lstatSync(path);
    return uid === UNKNOWN_ID || gid === UNKNOWN_ID;
  } catch {
    return false;
  }
}
