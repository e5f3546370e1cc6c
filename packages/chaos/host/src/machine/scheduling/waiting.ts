import { type ProcessorFiles, procFiles } from '../others-load.ts';

/** How much of the time nodes are ready to run, and get no core. The load average says the same, a minute later. */
export interface Waiting {
  /** The mean share of all nodes in the last whole window; 0 before the first is over, and where the machine does not tell. */
  read(): number;
}

/** In shorter ones, the nodes that start side by side would look like a machine that is too small. */
const windowMs = 2_000;

/** @param nodes the pids that each living node stands for, asked for now and at the end of each window */
export function watchWaiting(
  nodes: () => readonly (readonly number[])[],
  nowMs: () => number = () => performance.now(),
  files: ProcessorFiles = procFiles,
): Waiting {
  const look = () => ({
    atMs: nowMs(),
    waitedMs: nodes().map((pids) => new Map(pids.flatMap((pid) => waitedMsOf(files, pid)))),
  });
  let since = look();
  let share = 0;

  return {
    read() {
      if (nowMs() - since.atMs < windowMs) {
        return share;
      }
      const now = look();
      const before = new Map(since.waitedMs.flatMap((node) => [...node]));
      // A shell around a server never waits: the process that has waited longest speaks for its node.
      const waits = now.waitedMs.map((node) =>
        Math.max(0, ...[...node].map(([pid, ms]) => ms - (before.get(pid) ?? 0))),
      );
      share = waits.length === 0 ? 0 : waits.reduce((sum, ms) => sum + ms) / waits.length / (now.atMs - since.atMs);
      since = now;
      return share;
    },
  };
}

/** The second number of /proc/PID/schedstat, in nanoseconds (the kernel's sched-stats.rst). */
function waitedMsOf(files: ProcessorFiles, pid: number): readonly [pid: number, ms: number][] {
  const waitedNs = Number(files(`${pid}/schedstat`)?.split(' ')[1]);
  return Number.isFinite(waitedNs) ? [[pid, waitedNs / 1e6]] : [];
}
