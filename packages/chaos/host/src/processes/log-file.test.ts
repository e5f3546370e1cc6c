import { mkdtempSync, readdirSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { growingMask } from '../secrets/growing-mask.ts';
import type { MaskLog } from '../secrets/mask.ts';
import { LogFile } from './log-file.ts';

function opened(mask: MaskLog = (lines) => lines.replaceAll('secret', '***')) {
  const folder = mkdtempSync(join(tmpdir(), 'log-file-'));
  const log = new LogFile(join(folder, 'log'), mask);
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

const TOKEN = 'MadeUp7c1f0b9e4d2a6358';

test('a token that the run learns just after its line never reaches the file', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const learned = new Set<string>();
  const { log, files } = opened(growingMask(learned, []).log);

  log.append(`signed in with ${TOKEN}\n`);
  vi.advanceTimersByTime(900);
  expect(files()).toEqual(['']);
  learned.add(TOKEN);
  vi.advanceTimersByTime(200);

  expect(files()).toEqual(['signed in with ***\n']);
});

test('a token that the run learns much later is masked in the written lines, also of a program that has ended', async () => {
  const learned = new Set<string>();
  const mask = growingMask(learned, []).log;
  const [seed, server] = [opened(mask), opened(mask)];
  const lines = `first\nann has ${TOKEN}\nlast\n`;
  for (const { log } of [seed, server]) log.append(lines);
  seed.log.close();
  server.log.flush();
  expect([...seed.files(), ...server.files()]).toEqual([lines, lines]);

  learned.add(TOKEN);

  const masked = expect.stringMatching(/^first\nann has \*{3} *\nlast\n$/);
  await expect.poll(() => [...seed.files(), ...server.files()], { timeout: 10_000 }).toEqual([masked, masked]);
});
