import { readFileSync } from 'node:fs';
import { isMainThread, Worker, workerData } from 'node:worker_threads';

const EVERY_MS = 200;

/** Of the whole machine, since forks share their pages. */
function usedKb(): number {
  const rows = readFileSync('/proc/meminfo', 'utf8').matchAll(/^(?:AnonPages|Shmem): +(\d+)/gm);
  return [...rows].reduce((sum, [, kb]) => sum + Number(kb), 0);
}

/** The most memory that an otherwise idle machine has used for the work. A thread watches, since the work may block. */
export function withPeakMemory<Result>(work: () => Result): { readonly result: Result; readonly peakMb: number } {
  const peakKb = new Int32Array(new SharedArrayBuffer(4));
  const beforeKb = usedKb();
  const watcher = new Worker(import.meta.filename, { workerData: peakKb });
  try {
    return { result: work(), peakMb: Math.round((peakKb[0]! - beforeKb) / 1_024) };
  } finally {
    void watcher.terminate();
  }
}

if (!isMainThread) setInterval(() => (workerData[0] = Math.max(workerData[0], usedKb())), EVERY_MS);
