import {
  chmodSync,
  lchownSync,
  mkdirSync,
  realpathSync,
  rmdirSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { EntryChange } from '@qflow/core';
import { unless } from '../child/unless.ts';
import { entryOf } from './entry.ts';

/** Replaces each `before` by its `after`. @param contents the bytes of files by their digest */
export function restoreEntries(
  root: string,
  changes: readonly EntryChange[],
  contents: ReadonlyMap<string, Buffer>,
): void {
  const parentsFirst = changes
    .map(({ path, before, after }) => ({ path, old: entryOf(before), wanted: entryOf(after) }))
    .sort((one, other) => one.path.length - other.path.length);
  const realRoot = realpathSync(root);
  function inside(path: string): string {
    if (realpathSync(join(root, dirname(path))) !== join(realRoot, dirname(path)))
      throw new Error(`${dirname(path)} has become a link`);
    return join(root, path);
  }

  for (const { path, old, wanted } of [...parentsFirst].reverse()) {
    if (old === undefined || (old.kind === 'folder' && wanted?.kind === 'folder')) continue;
    // A folder stays for the sockets and open files in it.
    unless(['ENOENT', 'ENOTEMPTY'], () => (old.kind === 'folder' ? rmdirSync : unlinkSync)(inside(path)));
  }
  for (const { path, old, wanted } of parentsFirst) {
    if (wanted === undefined) continue;
    const [place, { kind, content, mode, uid, gid }] = [inside(path), wanted];
    if (kind === 'link') symlinkSync(content, place);
    else if (kind === 'file') writeFileSync(place, contents.get(content)!, { flag: 'wx', mode });
    else if (old?.kind !== 'folder') mkdirSync(place);
    if (process.getuid?.() === 0) lchownSync(place, uid, gid);
    if (kind !== 'link') chmodSync(place, mode);
  }
}
