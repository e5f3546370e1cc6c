import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { corrupt } from './corruption.ts';

const text = 'e1 e2 e3 e4 e1 e2 e3 e4';
let data: string;
const read = (file: string): string => readFileSync(join(data, file), 'utf8');

beforeEach(() => {
  data = join(mkdtempSync(join(tmpdir(), 'corruption-')), 'data');
  mkdirSync(join(data, 'wal'), { recursive: true });
  for (const file of ['a.log', 'wal/b.log', 'catalog', '../outside.log']) writeFileSync(join(data, file), text);
  symlinkSync('../outside.log', join(data, 'link.log'));
  symlinkSync('..', join(data, 'up'));
});
afterEach(() => rmSync(join(data, '..'), { recursive: true }));

test.each([
  ['*.log', ['a.log', 'wal/b.log']],
  ['**/?.log', ['a.log', 'wal/b.log']],
  ['{data}/*.log', ['a.log']],
  ['wal', ['wal/b.log']],
  ['log', []],
])('the pattern %s damages %j, and nothing behind a link', async (files, damaged) => {
  expect((await corrupt(data, { how: 'flip', files, seed: 1 }, 0)).map(({ file }) => file)).toEqual(damaged);
  expect(read('../outside.log')).toBe(text);
});

test('flips each copy of one match', async () => {
  await corrupt(data, { how: 'flip', match: 'e\\d', seed: 1 }, 0);

  expect([text.replaceAll('e2', 'd2'), text.replaceAll('e3', 'd3')]).toContain(read('a.log'));
});

test('tears a preallocated file within its used bytes', async () => {
  writeFileSync(join(data, 'a.log'), text.padEnd(200_000, '\0'));
  await corrupt(data, { how: 'tear', files: 'a.log', seed: 1 }, 0);

  expect(read('a.log').length).toBeLessThan(text.length);
});
