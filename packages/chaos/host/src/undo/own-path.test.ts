import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isOwnFolder, makeOwnFolder } from './own-path.ts';

const uid = process.geteuid!();

function folderWith(mode: number): string {
  const place = mkdtempSync(join(tmpdir(), 'own-path-'));
  onTestFinished(() => rmSync(place, { recursive: true }));
  mkdirSync(join(place, 'folder/inner'), { recursive: true, mode: 0o700 });
  chmodSync(join(place, 'folder'), mode);
  symlinkSync('folder/inner', join(place, 'link'));
  return place;
}

test.each([
  { mode: 0o755, own: ['folder', 'folder/inner', 'folder/missing', 'link'] },
  { mode: 0o1777, own: ['folder/inner', 'link'] },
  { mode: 0o777, own: [] },
])('below a folder of mode $mode, only $own are safe from other accounts', ({ mode, own }) => {
  const place = folderWith(mode);
  const paths = ['folder', 'folder/inner', 'folder/missing', 'link'];

  expect(paths.filter((path) => isOwnFolder(join(place, path), uid))).toEqual(own);
});

test('a folder is made below a sticky one, and not where others could replace it', () => {
  expect([0o1777, 0o777].map((mode) => makeOwnFolder(join(folderWith(mode), 'folder/a/b'), uid))).toEqual([
    true,
    false,
  ]);
});
