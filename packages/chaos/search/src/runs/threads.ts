import { Worker } from 'node:worker_threads';
import { Misuse, TERMINATES } from '@qflow/core';
import type { RunOrder, RunReport, Sources } from '@qflow/runner';
import type { FromThread } from './messages.ts';
import type { Runs } from './runs.ts';

/** Real time that one run may take: a run that hangs must not hold up all others. */
const LONGEST_RUN_MS = 600_000;

/** Simulated worlds leave much behind that lives briefly: with more room for it a run takes a tenth less processor time. */
const YOUNG_MB = 192;

/** A run did not come to its end: its thread died, or it took too long. */
export class RunLost extends Error {
  override readonly name = 'RunLost';
}

interface Turn {
  readonly order: RunOrder;
  resolve(report: RunReport): void;
  reject(thrown: unknown): void;
  /** Ends a run that takes too long. */
  late?: NodeJS.Timeout;
}

/**
 * Runs in threads of their own, which start faster than processes do and share nothing but the code on disk. At most
 * `width` at a time (bulkhead). A thread that dies takes only its own run with it.
 * @param program what a thread executes
 */
export function runsInThreads(program: URL, width: number, sources: Sources): Runs {
  const waiting: Turn[] = [];
  const idle: Worker[] = [];
  const all = new Map<Worker, Turn | null>();
  let isClosed = false;

  function next(): void {
    while (waiting.length > 0 && !isClosed) {
      const worker = idle.pop() ?? (all.size < width ? start() : undefined);
      if (worker === undefined) return;
      begin(worker, waiting.shift()!);
    }
  }

  function begin(worker: Worker, turn: Turn): void {
    turn.late = setTimeout(() => {
      lost(worker, `it took longer than ${LONGEST_RUN_MS / 1_000} s`);
      void worker.terminate();
    }, LONGEST_RUN_MS);
    all.set(worker, turn);
    worker.postMessage(turn.order);
  }

  function start(): Worker {
    const worker = new Worker(program, { workerData: sources, resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB } });
    all.set(worker, null);
    worker.on('message', (message: FromThread) => {
      const turn = all.get(worker);
      clearTimeout(turn?.late);
      all.set(worker, null);
      if ('report' in message) turn?.resolve(message.report);
      else turn?.reject(new Misuse(message.refused.where, message.refused.why));
      // Code that was stopped halfway may have left shared state broken.
      if ('report' in message && message.report.failure?.failed === TERMINATES) void worker.terminate();
      else idle.push(worker);
      next();
    });
    worker.on('error', (thrown: Error) => lost(worker, thrown.message));
    worker.on('exit', (code) => lost(worker, `its thread ended with ${code}`));
    return worker;
  }

  function lost(worker: Worker, why: string): void {
    const turn = all.get(worker);
    clearTimeout(turn?.late);
    all.delete(worker);
    const place = idle.indexOf(worker);
    if (place >= 0) idle.splice(place, 1);
    turn?.reject(new RunLost(why));
    next();
  }

  return {
    width,
    run: (order) =>
      new Promise((resolve, reject) => {
        waiting.push({ order, resolve, reject });
        next();
      }),
    async close() {
      isClosed = true;
      for (const { reject } of waiting.splice(0)) reject(new RunLost('the runs were ended'));
      await Promise.all([...all.keys()].map((worker) => worker.terminate()));
    },
  };
}
