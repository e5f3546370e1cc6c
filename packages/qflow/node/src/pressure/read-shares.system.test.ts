import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { garbageCollection } from './collect-garbage.ts';
import { shareReader } from './read-shares.ts';

const directory = mkdtempSync(join(tmpdir(), 'shares-'));
afterAll(() => rmSync(directory, { recursive: true }));

test('reads what this process has of all that it could have', needs(existsSync('/proc/self/limits'), 'Linux'), () => {
  writeFileSync(join(directory, 'a.log'), 'x');
  const shares = shareReader(directory, 1_000)();
  expect(Object.keys(shares).sort()).toEqual(['descriptors', 'disk', 'memory', 'processor']);
  for (const share of Object.values(shares)) {
    expect(share).toBeGreaterThanOrEqual(0);
    expect(share).toBeLessThanOrEqual(1);
  }
  expect(shares.memory).toBeGreaterThan(0);
});

test(
  'a process that may take as much again has half of its memory',
  needs(existsSync('/usr/bin/prlimit'), 'Linux with prlimit: apt-get install util-linux'),
  () => {
    const bytesOf = (name: string): number =>
      Number(new RegExp(`${name}:\\s+(\\d+)`).exec(readFileSync('/proc/self/status', 'utf8'))![1]) * 1024;
    const limitTo = (limit: string) => execFileSync('prlimit', ['--pid', String(process.pid), `--data=${limit}:`]);
    const before = /Max data size\s+(\S+)/.exec(readFileSync('/proc/self/limits', 'utf8'))![1]!;
    const read = shareReader(directory, 1_000);
    const { memory: unlimited } = read();

    limitTo(String(bytesOf('VmData') + bytesOf('VmRSS')));
    try {
      // The machine may have less left than that.
      expect(read().memory).toBeCloseTo(Math.max(0.5, unlimited!), 1);
    } finally {
      limitTo(before);
    }
  },
);

test('collects at once what nothing needs any more', () => {
  const kept = Array.from({ length: 100 }, () => new Array(50_000).fill(0));
  const before = process.memoryUsage().heapUsed;
  kept.length = 0;
  garbageCollection()();
  // Of the 40 MB.
  expect(before - process.memoryUsage().heapUsed).toBeGreaterThan(20 * 2 ** 20);
});

test('has young garbage collected each time, and the rest only as often as there is time for it', () => {
  const collect = garbageCollection();
  collect();
  const before = process.memoryUsage().heapUsed;
  // 8 MB: less than V8 collects of by itself.
  for (let count = 0; count < 10; count += 1) {
    new Array(100_000).fill(count);
  }
  collect();
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(4 * 2 ** 20);
});
