import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { fileStorage } from './file-storage.ts';
import { type Files, realFiles } from './files.ts';
import { replaceFile } from './replace-file.ts';

/** Real files on a disk that keeps only synced contents. It may keep a new name at once, and must only after a sync of the directory. */
function watchedDisk() {
  const directory = fs.mkdtempSync(join(tmpdir(), 'qflow-rename-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const paths = new Map<number, string>();
  const synced = new Map<fs.PathLike, Buffer>();
  const renames: { isWhole: boolean; isDurable: boolean }[] = [];

  function sync(file: number): void {
    const path = paths.get(file)!;
    if (path === directory) for (const rename of renames) rename.isDurable = true;
    else if (fs.existsSync(path)) synced.set(path, fs.readFileSync(path));
  }
  const files: Files = {
    ...realFiles,
    openSync(path, flags, mode) {
      const file = fs.openSync(path, flags, mode);
      paths.set(file, String(path));
      return file;
    },
    fsyncSync: sync,
    fdatasyncSync: sync,
    renameSync(from, to) {
      renames.push({ isWhole: synced.get(from)?.equals(fs.readFileSync(from)) === true, isDurable: false });
      synced.delete(from);
      fs.renameSync(from, to);
    },
  };
  return { directory, files, renames };
}

const safe = { isWhole: true, isDurable: true };

test('a new and a replaced log are synced before they get their name, and the name after', () => {
  const { directory, files, renames } = watchedDisk();

  const log = fileStorage(directory, files).openLog('votes');
  onTestFinished(() => log.close());
  expect(renames).toEqual([safe]);

  log.replace([Buffer.alloc(2 ** 20), Buffer.from('a second piece')]);
  expect(renames).toEqual([safe, safe]);
});

test('a replaced file is synced before it gets its name, and the name after', () => {
  const { directory, files, renames } = watchedDisk();

  replaceFile(join(directory, 'keys.json'), '{}', 0o600, files);

  expect(renames).toEqual([safe]);
});
