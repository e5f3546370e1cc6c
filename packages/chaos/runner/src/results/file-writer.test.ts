import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { fileWriter } from './run-directory.ts';

test('a result takes the place of a link, and leaves the target of that link alone', () => {
  const folder = mkdtempSync(join(tmpdir(), 'file-writer-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'notes.txt'), 'mine');
  symlinkSync('notes.txt', join(folder, 'result.json'));

  fileWriter(folder).write({ name: 'result.json', content: '{}' });

  expect(readFileSync(join(folder, 'notes.txt'), 'utf8')).toBe('mine');
  expect(readFileSync(join(folder, 'result.json'), 'utf8')).toBe('{}');
});
