import { existsSync, realpathSync } from 'node:fs';
import { threadId, Worker } from 'node:worker_threads';
import { NeverEnds } from '@qflow/core';
import { entryFile } from '@qflow/host';
import { framesOf } from './frames.ts';
import { type EndlessRun, slots, type WatchdogData } from './protocol.ts';

const THREAD_STAT = '/proc/thread-self/stat';

/** So many timers in one virtual millisecond are the likely cause of a stall. Samples of the stack seldom hit such short code. */
const MANY_TIMERS = 5_000;

/** How the clock of one run reports to the watchdog. */
export interface Heartbeat {
  /** After each event. False: the run was abandoned, and must not go on. */
  beat(virtualMs: number): boolean;
  onTimer(): void;
}

/** Ends simulated runs whose virtual time stands still while they use the CPU. Runs of one thread must come in turn. */
export class Watchdog {
  static #own: Watchdog | undefined;

  readonly #shared = new Int32Array(new SharedArrayBuffer(4 * Object.keys(slots).length));
  readonly #worker: Worker;
  #runs = 0;
  /** Of the current virtual millisecond. */
  #timers = 0;
  #timerStack: string | undefined;

  /** The first call starts it, and sets its limit. */
  static ofThisThread(limitCpuMs: number): Watchdog {
    Watchdog.#own ??= new Watchdog(limitCpuMs);
    return Watchdog.#own;
  }

  private constructor(limitCpuMs: number) {
    const statFile = existsSync(THREAD_STAT) ? realpathSync(THREAD_STAT) : null;
    const workerData: WatchdogData = { shared: this.#shared, threadId, statFile, limitCpuMs };
    this.#worker = new Worker(entryFile(import.meta.url, 'simulation/endless/watchdog-worker.js'), {
      workerData,
      execArgv: [],
    });
    this.#worker.on('error', ({ message }) => process.emitWarning(`endless runs are not detected: ${message}`));
    this.#worker.unref();
  }

  /** @throws NeverEnds */
  async guard<Result>(work: () => Promise<Result>): Promise<Result> {
    const run = ++this.#runs;
    const endless = new Promise<never>((_, reject) => {
      this.#worker.on('message', (found: EndlessRun) => {
        const stall = `virtual time stood at ${this.#shared[slots.virtualMs]} ms for ${(found.cpuMs / 1_000).toFixed(1)} s of CPU time`;
        const frames = this.#timers >= MANY_TIMERS ? framesOf(this.#timerStack).slice(1) : found.frames;
        if (found.run === run) reject(new NeverEnds(stall, frames));
      });
    });
    // A stopped run leaves nothing that keeps the event loop alive until the verdict arrives.
    const awaitVerdict = (): void => {
      if (this.#shared[slots.endless] === run) this.#worker.ref();
    };
    this.#worker.unref();
    process.on('beforeExit', awaitVerdict);
    this.#shared[slots.virtualMs] = 0;
    this.#timers = 0;
    Atomics.store(this.#shared, slots.run, run);
    try {
      // In a later microtask: stopping the work must not unwind its callers.
      return await Promise.race([Promise.resolve().then(work), endless]);
    } finally {
      Atomics.store(this.#shared, slots.run, 0);
      process.off('beforeExit', awaitVerdict);
      this.#worker.removeAllListeners('message').unref();
    }
  }

  /** For the run that is being guarded, if any. */
  heartbeat(): Heartbeat | undefined {
    const shared = this.#shared;
    const run = shared[slots.run];
    if (run === 0) return undefined;
    return {
      beat: (virtualMs) => {
        if (shared[slots.endless] === run || shared[slots.run] !== run) return false;
        if (shared[slots.virtualMs] !== Math.trunc(virtualMs)) this.#timers = 0;
        shared[slots.virtualMs] = virtualMs;
        return true;
      },
      onTimer: () => {
        if (++this.#timers === MANY_TIMERS) this.#timerStack = new Error().stack;
      },
    };
  }
}
