import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { getPriority } from 'node:os';
import type { ThreadTimes } from '@qflow/core';

/** Linux counts in hundredths of a second for programs, whatever its own ticks are (`USER_HZ`). */
const tickMs = 10;

/** Linux knows no lower priority. */
export const nicest = 19;
/** A ninth of the time. The helpers of a runtime, which step back by less, say nothing about where the work is done. */
const farBack = 10;

/** Why nobody here can tell the time of threads that step back, or null. */
export function whyThreadsAreUnknown(nice = getPriority()): string | null {
  if (!existsSync('/proc/self/task')) return 'only Linux tells how much time each thread has used (/proc)';
  return nice < nicest ? null : `no thread can lower its priority any further: run with a nice value below ${nicest}`;
}

/** What the threads that a process has now have used since they began. Throws when it is gone. */
export function threadTimesOf(pid: number): ThreadTimes {
  const threads = readdirSync(`/proc/${pid}/task`).flatMap((id) => threadOf(pid, id) ?? []);
  const serving = threads.find(({ id }) => id === pid);
  const steppedBack = Math.min(nicest, (serving?.nice ?? 0) + farBack);
  const sum = (all: typeof threads): number => all.reduce((ms, { usedMs }) => ms + usedMs, 0);
  return {
    servingMs: serving?.usedMs ?? 0,
    steppedBackMs: sum(threads.filter(({ id, nice }) => id !== pid && nice >= steppedBack)),
  };
}

function threadOf(pid: number, id: string) {
  try {
    const stat = readFileSync(`/proc/${pid}/task/${id}/stat`, 'utf8');
    // The name before may hold anything. From field 3 on (proc(5)): 14 and 15 are the times, 19 how far it steps back.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const field = (number: number): number => Number(fields[number - 3]);
    return { id: Number(id), usedMs: (field(14) + field(15)) * tickMs, nice: field(19) };
  } catch {
    // It has ended since it was listed.
    return null;
  }
}
