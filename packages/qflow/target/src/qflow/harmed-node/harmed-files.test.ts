import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Files, fileStorage, realFiles } from '@qflow/engine-host';
import { StorageFailed } from '@qflow/ports';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { harmedFiles } from './harmed-files.ts';

let directory: string;
let syncsFile: string;
beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), 'harmed-files-'));
  syncsFile = join(directory, 'syncs.jsonl');
});
afterEach(() => fs.rmSync(directory, { recursive: true, force: true }));

const waitMs = 60;

/** What each sync took, as it is written down, in milliseconds. */
function shown(): readonly number[] {
  const lines = fs.existsSync(syncsFile) ? fs.readFileSync(syncsFile, 'utf8').trimEnd().split('\n') : [];
  return lines.map((line) => JSON.parse(line)).map(({ start, end }) => (end - start) / 1e6);
}

function opened(files: Files = realFiles) {
  /** Told right before a call, as by a file that has changed. */
  let next = (): void => undefined;
  const disk = harmedFiles(() => next(), syncsFile, files);
  const log = fileStorage(directory, disk.files).openLog('votes');
  const store = (record = 'vote'): void => {
    log.append(Buffer.from(record));
    log.sync();
  };
  const tell = (harm: 'disks.slow' | 'disks.fill', level: object | null): void => {
    next = () => disk.injectors[harm]!.set(level as never);
  };
  return { log, store, tell };
}

test('every sync waits before it reaches the disk and is written down, until it is told otherwise', () => {
  /** When each sync reached the disk. */
  const atDisk: number[] = [];
  const { log, store, tell } = opened({
    ...realFiles,
    fdatasyncSync(file) {
      atDisk.push(performance.now());
      realFiles.fdatasyncSync(file);
    },
  });
  store();
  expect(shown(), 'nothing is slow, and nothing written down').toEqual([]);

  tell('disks.slow', { syncMs: waitMs });
  const startMs = performance.now();
  store();
  store();
  expect(atDisk[1]! - startMs).toBeGreaterThanOrEqual(waitMs - 2);
  expect(shown()).toHaveLength(2);
  expect(shown().every((tookMs) => tookMs >= waitMs - 2)).toBe(true);

  tell('disks.slow', null);
  for (let count = 0; count < 120; count += 1) store();
  expect(shown(), 'the first quick ones are shown').toHaveLength(102);
  expect(Math.min(...shown().slice(2))).toBeLessThan(waitMs - 2);
  log.close();
  expect([...fileStorage(directory).openLog('votes').records()]).toHaveLength(123);
});

test('a sync whose time cannot be written down is done all the same', () => {
  const { log, store, tell } = opened({
    ...realFiles,
    openSync(path, ...more) {
      if (path === syncsFile) throw new Error('the disk is full');
      return realFiles.openSync(path, ...more);
    },
  });
  tell('disks.slow', { syncMs: 1 });
  store();
  log.close();
  expect([...fileStorage(directory).openLog('votes').records()]).toHaveLength(1);
});

test('on a full disk space runs out in the middle of a write, of which nothing is left', () => {
  const written: number[] = [];
  const { log, store, tell } = opened({
    ...realFiles,
    writeSync: ((...given: Parameters<Files['writeSync']>) => {
      written.push(realFiles.writeSync(...given));
      return written.at(-1);
    }) as Files['writeSync'],
  });
  store('before');
  const { size } = fs.statSync(join(directory, 'votes.log'));

  tell('disks.fill', {});
  written.length = 0;
  expect(() => store('refused')).toThrow(new StorageFailed('votes', 'ENOSPC'));
  expect(written).toEqual([Math.ceil((12 + 'refused'.length) / 2)]);
  expect(() => log.replace([Buffer.from('refused')])).toThrow(new StorageFailed('votes', 'ENOSPC'));
  expect(fs.statSync(join(directory, 'votes.log')).size).toBe(size);

  tell('disks.fill', null);
  store('after');
  log.close();
  const found = fileStorage(directory).openLog('votes');
  expect([...found.records()].map(String)).toEqual(['before', 'after']);
});
