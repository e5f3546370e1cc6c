import type { Crash } from '@qflow/core';
import { beforeEach, expect, test } from 'vitest';
import { PAGE } from './content.ts';
import { crash } from './crash.ts';
import { Disk } from './disk.ts';
import type { Inode } from './inode.ts';

let disk: Disk;
let log: Inode;

function reset(): void {
  disk = new Disk({ mode: 0o40700, uid: 0, gid: 0 });
  log = created('log', 'old');
  disk.sync(log);
}
beforeEach(reset);

const append = (file: Inode, text: string) => disk.write(file, file.cached.content.size, Buffer.from(text));

function created(name: string, text: string): Inode {
  const file = disk.create({ mode: 0o100600, uid: 0, gid: 0 });
  disk.name([[disk.root, name, file]]);
  append(file, text);
  return file;
}

function after(keep: Crash['keep'], filesystem: Crash['filesystem'] = 'xfs', seed = 1) {
  const [loss] = crash(disk, { keep, filesystem, seed });
  return [disk.root.durable.entries.get('log')?.durable.content.read().toString(), loss?.cause];
}

test.each([
  ['nothing', 'xfs', 'old', 'unsynced'],
  ['metadata', 'xfs', 'old', 'unsynced'],
  ['metadata', 'ext4', 'old\0\0\0', 'unsynced'],
  ['all', 'xfs', 'oldnew', undefined],
] as const)('an unsynced append, keeping %s on %s, leaves %j', (keep, filesystem, ...left) => {
  append(log, 'new');

  expect(after(keep, filesystem)).toEqual(left);
});

test.each([
  ['directory', 'xfs', '', 'renamed-early'],
  ['directory', 'ext4', 'new', undefined],
  ['file', 'xfs', 'old', 'unsynced-name'],
  ['file and directory', 'xfs', 'new', undefined],
] as const)('a replacement with a sync of the %s on %s leaves %j', (synced, filesystem, ...left) => {
  const next = created('next', 'new');
  if (synced.includes('file')) disk.sync(next);
  disk.rename(disk.root, 'next', disk.root, 'log');
  if (synced.includes('directory')) disk.sync(disk.root);

  expect(after('nothing', filesystem)).toEqual(left);
});

test('a file that is rewritten in place may be left empty', () => {
  disk.resize(log, 0);
  append(log, 'new');

  expect(after('metadata')).toEqual(['', 'truncated']);
});

test.each([
  ['', 'old', 'failed-sync'],
  ['er', 'oldnewer', undefined],
])('after a failed sync, a write of %j to the same page and a second sync leave %j', (more, ...left) => {
  append(log, 'new');
  disk.failSync(log);
  append(log, more);
  disk.sync(log);

  expect(after('all')).toEqual(left);
});

test.each([
  [29, 'old'],
  [30, 'oldnew'],
])('%i seconds after an unsynced append, %j is durable', (seconds, left) => {
  append(log, 'new');
  for (let second = 0; second < seconds; second++) disk.tick();

  expect(after('nothing')[0]).toBe(left);
});

test('a random state keeps the synced bytes, and a prefix of the appended pages', () => {
  const sizes = new Set<number | undefined>();
  for (let seed = 1; seed <= 40; seed++) {
    reset();
    append(log, 'x'.repeat(2 * PAGE));
    const [left] = after('random', 'xfs', seed);
    expect(left).toMatch(/^oldx*$/);
    sizes.add(left?.length);
  }

  expect(sizes).toEqual(new Set([3, PAGE, 2 * PAGE, 2 * PAGE + 3]));
});

test('a full disk has room up to the end of the last page, and in preallocated space', () => {
  expect(disk.ownedBytes(log, 3, 2 * PAGE)).toBe(PAGE - 3);
  expect(disk.ownedBytes(log, PAGE + 1, 1)).toBe(0);
  log.reservedBytes = 3 * PAGE;
  expect(disk.ownedBytes(log, 3, 2 * PAGE)).toBe(2 * PAGE);
});
