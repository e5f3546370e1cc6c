import { availableParallelism } from 'node:os';
import { type CaseRun, messageOf, type OfWorker } from '@qflow/core';
import { usableMemoryBytes } from '@qflow/host';
import type { Application } from '@qflow/systems';
import { CaseLog } from '../../../instruments/harness/case-log.ts';
import { Worker } from '../worker/worker.ts';
import { OlderFiles } from './older-files.ts';

/** The stores and the proxies of one worker. Its test process counts twice, for the fork that serves its cases. */
const STORES_BYTES = 400 * 2 ** 20;
const HEARTBEAT_MS = 1_000;

/** A worker waits for a part of its time, so one more than the cores keeps them busy. @param testBytes the memory of one test process */
export function workersOfMachine(testBytes: number): number {
  const fitting = Math.floor(usableMemoryBytes() / (STORES_BYTES + 2 * testBytes));
  return Math.max(1, Math.min(availableParallelism() + 1, fitting));
}

/** The workers of one experiment. The first has the experiment's own deployment, and each other gets one when it is first needed. */
export class Pool {
  /** The most workers that run at once. */
  size = 1;
  /** For the deployments of further workers. */
  ofWorker: OfWorker = {};
  readonly olderFiles: OlderFiles;
  readonly #run: CaseRun;
  readonly #application: Application;
  readonly #log: CaseLog;
  /** Undefined for one that could not be deployed. */
  readonly #workers: Promise<Worker | undefined>[] = [];
  readonly #idle = new Set<Worker>();
  readonly #lives: Promise<void>[] = [];
  readonly #closed: Promise<void>;
  #close!: () => void;

  /** Ends all workers after the work, however that ends. */
  static async use<Result>(
    run: CaseRun,
    application: Application,
    work: (pool: Pool, first: Worker) => Promise<Result>,
  ) {
    const pool = new Pool(run, application);
    // A deployment counts as stuck unless it is heard from.
    const beating = setInterval(() => pool.#beat(), HEARTBEAT_MS);
    try {
      return await work(pool, await pool.#start((use) => use(run)));
    } finally {
      pool.#close();
      await Promise.allSettled(pool.#lives);
      for (const warning of pool.olderFiles.putBack()) run.tell?.(warning);
      clearInterval(beating);
    }
  }

  private constructor(run: CaseRun, application: Application) {
    this.#run = run;
    this.#application = application;
    this.olderFiles = new OlderFiles(application.hosting.directory);
    this.#log = new CaseLog(run);
    this.#closed = new Promise((resolve) => (this.#close = resolve));
  }

  /** Begins to deploy the workers that so many shares will need. */
  prepare(shares: number): void {
    const { deployAnother, tell, signal } = this.#run;
    while (deployAnother !== undefined && this.#workers.length < Math.min(shares, this.size)) {
      const name = `worker-${this.#workers.length + 1}`;
      this.#start((use) => deployAnother(name, use, this.ofWorker)).catch((thrown) => {
        if (!signal.aborted) tell?.(`Warning: the run goes on with fewer workers, since ${messageOf(thrown)}`);
      });
    }
  }

  /** At least one, and at most so many. */
  async take(shares: number): Promise<readonly Worker[]> {
    this.prepare(shares);
    const taken: Worker[] = [];
    for (const starting of this.#workers) {
      if (taken.length === Math.min(shares, this.size)) break;
      const worker = await starting;
      if (worker !== undefined && !worker.isRetired) taken.push(worker);
    }
    return taken;
  }

  /** A process that waits for further tests still has its ports and files. */
  async endProcesses(): Promise<void> {
    await Promise.all([...this.#idle].map((worker) => this.whileBusy(worker, () => worker.endProcess())));
  }

  async whileBusy<Result>(worker: Worker, work: () => Promise<Result>): Promise<Result> {
    this.#idle.delete(worker);
    return work().finally(() => this.#idle.add(worker));
  }

  #beat(): void {
    for (const { instruments } of this.#idle) instruments.run.heartbeat?.();
  }

  /** @param deploy gives a run to the function that uses it */
  #start(deploy: (use: (run: CaseRun) => Promise<void>) => Promise<void>): Promise<Worker> {
    const started = new Promise<Worker>((resolve, reject) => {
      const live = (worker: Worker): Promise<void> => {
        this.#idle.add(worker);
        resolve(worker);
        return this.#closed;
      };
      this.#lives.push(deploy((run) => Worker.use(run, this.#application, this.#log, live)).catch(reject));
    });
    this.#workers.push(started.catch(() => undefined));
    return started;
  }
}
