import { mkdtempSync, readdirSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { LogFile } from './log-file.ts';

function opened() {
  const folder = mkdtempSync(join(tmpdir(), 'log-file-'));
  const log = new LogFile(join(folder, 'log'), (lines) => lines.replaceAll('secret', '***'));
  onTestFinished(() => {
    log.close();
    rmSync(folder, { recursive: true });
  });
  return { log, files: () => readdirSync(folder).map((name) => readFileSync(join(folder, name), 'latin1')) };
}

test('no file with a name holds a secret that arrives in two parts, while the run reads it whole', async () => {
  const { log, files } = opened();

  writeSync(log.descriptor, 'one\nthe sec');
  await expect.poll(files).toEqual(['one\n']);
  writeSync(log.descriptor, 'ret\n');

  await expect.poll(files).toEqual(['one\nthe ***\n']);
  expect(String(log.read(0, log.size))).toBe('one\nthe secret\n');
});

test('keeps the last line without its end, and bytes that are no UTF-8', () => {
  const { log, files } = opened();

  writeSync(log.descriptor, Buffer.from('gr\xf6\xdfer secret', 'latin1'));
  log.close();

  expect(files()).toEqual(['gr\xf6\xdfer ***']);
});
