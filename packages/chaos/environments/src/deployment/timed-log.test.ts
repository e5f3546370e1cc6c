import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hostClock, LogFile } from '@qflow/host';
import { expect, onTestFinished, test } from 'vitest';
import { timedLog } from './timed-log.ts';

test('a line is dated by the poll that first saw its beginning, and ends with its process', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'timed-log-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'log');
  const file = new LogFile(path);
  onTestFinished(() => file.close());
  const log = timedLog(() => file);
  expect(await log.lines()).toEqual([]);

  appendFileSync(path, 'größer\nsec');
  log.poll();
  const betweenNs = hostClock.nowNs();
  appendFileSync(path, 'ond\nthird');
  log.onExit();
  appendFileSync(path, 'restarted');

  expect((await log.lines()).map(({ text, timeNs }) => [text, timeNs > betweenNs])).toEqual([
    ['größer', false],
    ['second', false],
    ['third', true],
    ['restarted', true],
  ]);
});
