// `process.availableMemory` leaves out the cache of files on macOS, and below the limit of a cgroup. That cache soon fills all memory.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { freemem } from 'node:os';
import { tried } from '../child/unless.ts';

/** The bytes that new processes may take, with the cache that the system would reclaim for them. */
export function usableMemoryBytes(): number {
  const available = process.availableMemory();
  if (process.platform === 'darwin') return available + inactivePagesIn(tried(vmStat) ?? '');
  // On Linux, `freemem` is the machine's MemAvailable, which counts that cache.
  return Math.max(available, Math.min(freemem(), available + inactiveFilesIn(statOfCgroup())));
}

/** In bytes. @param output of `vm_stat` */
export function inactivePagesIn(output: string): number {
  const [, pageBytes = 0] = /page size of (\d+) bytes/.exec(output) ?? [];
  const [, pages = 0] = /^Pages inactive: +(\d+)/m.exec(output) ?? [];
  return Number(pageBytes) * Number(pages);
}

/** In bytes. @param stat the file memory.stat of a cgroup. Version 1 has a line of its own for the sum with the descendants. */
export const inactiveFilesIn = (stat: string): number =>
  Number((/^total_inactive_file (\d+)/m.exec(stat) ?? /^inactive_file (\d+)/m.exec(stat))?.[1] ?? 0);

const vmStat = (): string => execFileSync('/usr/bin/vm_stat', { encoding: 'utf8', timeout: 5_000 });

function statOfCgroup(): string {
  const read = (path: string): string => tried(() => readFileSync(path, 'utf8')) ?? '';
  const [, path = ''] = /^0::(.*)$/m.exec(read('/proc/self/cgroup')) ?? [];
  return read(`/sys/fs/cgroup${path}/memory.stat`) || read('/sys/fs/cgroup/memory/memory.stat');
}
