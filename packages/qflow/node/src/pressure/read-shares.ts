import { readdirSync, readFileSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { blocksFolder } from '@qflow/engine';
import { folderSizer } from './folder-size.ts';
import type { Shares } from './pressure.ts';

/** With less left than a node needs for its next snapshots, a disk is full, however little is on it. */
const leastDiskBytes = 64 * 2 ** 20;
/** An event loop that is so late cannot answer a leader within its timeout. */
const latestMs = 250;
/** Descriptors and disks fill slowly, and take longer to look at. */
const slowlyEvery = 10;
/** With so many times its own memory left and no limit, a node does not run out between two slow looks. */
const ampleShare = 1 / 10;

/**
 * Reads what this process has and could still take. Without /proc nobody can tell of memory and descriptors.
 * @param everyMs how often it is asked
 */
export function shareReader(dataDirectory: string, everyMs: number): () => Shares {
  let asked = 0;
  let slow: Shares = {};
  let memory: Shares = {};
  let disk: Shares = {};
  const blockBytes = folderSizer(join(dataDirectory, blocksFolder));
  let dueMs = performance.now() + everyMs;
  let lateMs = 0;

  return () => {
    const nowMs = performance.now();
    // Of the last second, about. Asked twice at one time, it is late once.
    if (nowMs >= dueMs) {
      lateMs += (nowMs - dueMs - lateMs) / 8;
      dueMs = nowMs + everyMs;
    }
    const looksAtAll = asked % slowlyEvery === 0;
    if (looksAtAll) {
      slow = told('descriptors', descriptorShare);
    }
    // Uploads can fill a small disk between two slow looks.
    if (looksAtAll || (disk.disk ?? 0) > ampleShare) {
      disk = told('disk', () => diskShare(dataDirectory, blockBytes()));
    }
    const { memory: before = 1 } = memory;
    memory = told('memory', () => {
      const limit = limitOf('Max data size');
      return looksAtAll || before > ampleShare || Number.isFinite(limit) ? memoryShare(limit) : before;
    });
    asked += 1;
    return { ...disk, ...slow, ...memory, processor: Math.min(1, lateMs / latestMs) };
  };
}

/** Nothing, where the system does not tell. */
function told(resource: keyof Shares, read: () => number): Shares {
  try {
    return { [resource]: read() };
  } catch {
    return {};
  }
}

/**
 * By the limit of this process, and by what its machine or its container has left. What it has is what is resident: the limit also
 * counts what is only set aside, and Node.js 24 sets 512 MB aside for code.
 */
function memoryShare(limit: number): number {
  const status = readFileSync('/proc/self/status', 'utf8');
  const kilobytes = (name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0);
  const allowed = Math.max(0, limit - kilobytes('VmData') * 1024);
  const resident = kilobytes('VmRSS') * 1024;
  return resident / (resident + Math.min(allowed, process.availableMemory()));
}

const descriptorShare = (): number => readdirSync('/proc/self/fd').length / limitOf('Max open files');

function diskShare(directory: string, blockBytes: number): number {
  const own = readdirSync(directory).reduce((sum, name) => sum + statSync(join(directory, name)).size, blockBytes);
  const { bavail, bsize } = statfsSync(directory);
  const held = Math.max(own, leastDiskBytes);
  return held / (held + bavail * bsize);
}

/** Infinity where there is none. */
function limitOf(name: string): number {
  const limits = readFileSync('/proc/self/limits', 'utf8');
  return Number(new RegExp(`^${name}\\s+(\\d+)`, 'm').exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
}
