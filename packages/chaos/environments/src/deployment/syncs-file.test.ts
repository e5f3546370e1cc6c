import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hostClock } from '@qflow/host';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readSyncs } from './syncs-file.ts';

let directory: string;
let path: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'syncs-'));
  path = join(directory, 'slow-disk.jsonl');
});
afterEach(() => rmSync(directory, { recursive: true }));

test('reads syncs on this run’s clock, and leaves out a line that a crash has cut', async () => {
  const beforeNs = hostClock.nowNs();
  const start = process.hrtime.bigint();
  writeFileSync(path, `{"start":${start},"end":${start + 60_000_000n}}\n{"start":${start},"en`);
  const [sync, ...more] = await readSyncs(path);
  expect(more).toEqual([]);
  expect(sync!.endedNs - sync!.beganNs).toBe(60e6);
  expect(sync!.beganNs).toBeGreaterThanOrEqual(beforeNs);
  expect(sync!.beganNs).toBeLessThanOrEqual(hostClock.nowNs());
});

test('there are none before the node has written any', async () => {
  expect(await readSyncs(path)).toEqual([]);
});

test('of a long file only the latest are read', async () => {
  const lines = Array.from({ length: 5_000 }, (_, index) => `{"start":${index},"end":${index + 1}}\n`);
  writeFileSync(path, lines.join(''));
  const syncs = await readSyncs(path);
  expect(syncs.length).toBeGreaterThan(100);
  expect(syncs.length).toBeLessThan(5_000);
  expect(syncs.map(({ beganNs, endedNs }) => endedNs - beganNs).every((tookNs) => tookNs === 1)).toBe(true);
});
