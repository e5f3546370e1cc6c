import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { DataDirectory } from './location.ts';
import { whyNotIn } from './ownership.ts';

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'ownership-'));
  for (const folder of ['data/inner', 'data-old']) {
    mkdirSync(join(root, folder), { recursive: true });
    writeFileSync(join(root, folder, 'lock'), folder);
  }
  for (const link of ['data/link', 'replaced']) symlinkSync(join(root, 'data-old'), join(root, link));
});
afterAll(() => rmSync(root, { recursive: true }));

const serverWith = (directory: DataDirectory) => async () => ({
  dataDirectory: async () => directory,
  clientPort: async () => 40_000,
  close: async () => undefined,
});
const isOwn = async (directory: DataDirectory) =>
  (await whyNotIn({ folders: [join(root, 'data'), join(root, 'replaced')] }, serverWith(directory))) === undefined;

test.each([
  ['data', true],
  ['data/inner/', true],
  ['data-old', false],
  ['data/../data-old', false],
  ['data/link', false],
  ['data/missing', false],
  ['replaced', false],
])('the data directory %s belongs to the run: %s', async (path, expected) => {
  expect(await isOwn({ path: `${root}/${path}` })).toBe(expected);
});

test('a path that depends on the process proves nothing', async () => {
  expect(await isOwn({ path: relative('.', join(root, 'data')) })).toBe(false);
  expect(await isOwn({ path: `/proc/self/root${root}/data` })).toBe(false);
});

test('a lock file decides where the server has one, whatever its path', async () => {
  expect(await isOwn({ path: '/proc/self/fd/9', lockFile: { name: 'lock', content: 'data/inner' } })).toBe(true);
  expect(await isOwn({ path: join(root, 'data'), lockFile: { name: 'lock', content: 'data-old' } })).toBe(false);
});

test('a server that refuses the question gives no proof', async () => {
  expect(await whyNotIn({ folders: [root] }, () => Promise.reject(new Error('NOPERM')))).toContain('(NOPERM)');
});

test('one match of a port does not prove that a container runs the server', async () => {
  const server = serverWith({ path: '/data' });
  let asked = 0;

  expect(await whyNotIn({ hasBothEnds: async () => ++asked === 1 }, server)).toContain('forwards');
  expect(await whyNotIn({ hasBothEnds: async () => true }, server)).toBeUndefined();
});
