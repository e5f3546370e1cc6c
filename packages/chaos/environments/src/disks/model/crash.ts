import type { Crash, FileLoss } from '@qflow/core';
import { type Draw, drawsOf } from '../draws.ts';
import { pageOf } from './content.ts';
import type { Disk } from './disk.ts';
import type { Inode } from './inode.ts';

const EXT4_COMMIT_SECONDS = 5;
/** The likeliest reason for a failure comes first. */
const causes: readonly FileLoss['cause'][] = [
  'failed-sync',
  'renamed-early',
  'truncated',
  'unsynced',
  'unsynced-name',
  'unsynced-removal',
];

/** Cuts the power: the durable state of the disk becomes one that the crash model allows. Returns the losses. */
export function crash(disk: Disk, { keep, filesystem, seed }: Crash): readonly FileLoss[] {
  const draw = drawsOf(seed);
  const isExt4 = filesystem === 'ext4';
  if (keep === 'all') disk.syncAll();
  if (keep === 'metadata') disk.commit(disk.step);
  if (keep === 'random') disk.commit(oftenLast(draw, disk.committed, disk.step));
  if (isExt4) disk.commit(disk.stepBefore(EXT4_COMMIT_SECONDS));

  const zeros = new Map<Inode, number>();
  for (const file of disk.dirty) {
    // ext4 writes a file out when it replaces another (auto_da_alloc).
    if (isExt4) disk.writeBack(file, file.replacedAt);
    if (keep === 'random') writeBackPartly(disk, file, draw);
    if (isExt4) zeros.set(file, extendWithZeros(file, disk.committed));
  }
  return lossesBelow(disk.root, zeros).sort(
    (one, other) => causes.indexOf(one.cause) - causes.indexOf(other.cause) || other.bytes - one.bytes,
  );
}

/** The last write tends to be a commit record. */
const oftenLast = (draw: Draw, first: number, last: number): number => (draw(0, 1) === 0 ? last : draw(first, last));

/** An interrupted pass of write-back: any of the overwritten pages, and a prefix of the appended ones. */
function writeBackPartly(disk: Disk, file: Inode, draw: Draw): void {
  const due = file.pending.filter(({ step }) => step <= disk.committed);
  if (due.length === 0) return;
  const upTo = due[oftenLast(draw, 0, due.length - 1)]!.step;
  const touched = new Set(due.filter(({ step }) => step <= upTo).map(({ offset }) => pageOf(offset)));
  const pages = [...touched].sort((one, other) => one - other);
  const overwritten = pages.filter((page) => page < pageOf(file.durable.content.size));
  const appended = pages.slice(overwritten.length, draw(overwritten.length, pages.length));
  disk.writeBack(file, upTo, new Set([...overwritten.filter(() => draw(0, 1) === 0), ...appended]));
}

/** ext4 journals the new size at once where an append lands in a block that is on the disk already. */
function extendWithZeros({ pending, durable: { content } }: Inode, committed: number): number {
  const before = content.size;
  for (const { step, offset, bytes } of pending) {
    const isJournalled = step <= committed && content.pages.has(pageOf(offset));
    if (isJournalled) content.size = Math.max(content.size, offset + bytes.length);
  }
  return content.size - before;
}

function lossesBelow(directory: Inode, zeros: ReadonlyMap<Inode, number>): FileLoss[] {
  const names = new Set([...directory.cached.entries.keys(), ...directory.durable.entries.keys()]);
  return [...names].flatMap((name) => {
    const [seen, left] = [directory.cached.entries.get(name), directory.durable.entries.get(name)];
    const loss = lossOf(seen, left);
    const own = loss === null ? [] : [{ file: directory.pathOf(name), ...loss, zeros: (left && zeros.get(left)) ?? 0 }];
    return seen === undefined ? own : [...own, ...lossesBelow(seen, zeros)];
  });
}

/** Compares the file that the program saw under a name with the file that is left there. */
function lossOf(seen: Inode | undefined, left: Inode | undefined): Pick<FileLoss, 'cause' | 'bytes'> | null {
  if (seen === undefined) return { cause: 'unsynced-removal', bytes: 0 };
  const { pending, dropped, renamedAt, emptiedAt, cached, durable } = seen;
  if (dropped.size > 0) return { cause: 'failed-sync', bytes: sum([...dropped.values()]) };
  const bytes = Math.min(cached.content.size, sum(pending.map((write) => write.bytes.length)));
  if (bytes > 0 && pending[0]!.step < renamedAt) return { cause: 'renamed-early', bytes };
  if (emptiedAt > 0 && seen === left && durable.content.size === 0) return { cause: 'truncated', bytes };
  if (bytes > 0) return { cause: 'unsynced', bytes };
  return seen === left ? null : { cause: 'unsynced-name', bytes: cached.content.size };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
