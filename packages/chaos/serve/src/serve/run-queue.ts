import type { Halt } from '@qflow/core';
import { newRunId } from '@qflow/runner/results';
import { actors } from '../state/audit-log.ts';
import type { Run } from '../state/run.ts';
import type { Context } from './context.ts';
import type { JobEnd, StartedJob } from './jobs.ts';
import { Refusal, unwritableLog } from './refusal.ts';
import { settle } from './settle.ts';

const MAX_QUEUED = 10;

/** Starts runs one at a time, and stops them. */
export class RunQueue {
  readonly #context: Context;
  #active: { readonly job: StartedJob; readonly settled: Promise<void> } | null = null;
  #isClosed = false;
  /** Counts requests that are changing the kill switch. Any other change came from the command line. */
  #switching = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Finishes the runs that a killed server left open. None of them is started again. */
  async restore(): Promise<void> {
    const { store, host } = this.#context;
    // A new container may have the results folder, but not the file of the kill switch.
    if (store.halt !== null && store.halt.by !== actors.commandLine) await host.killSwitch.halt(store.halt.reason);
    for (const run of store.unfinished) await settle(this.#context, run, null);
  }

  /** The reason why a run cannot start at once, or null. */
  whyBusy(): string | null {
    if (this.halted() !== null) return 'runs are halted';
    if (this.#context.store.unfinished.length > 0) return 'another run is in progress';
    const folder = this.#context.archive.busyFolder();
    return folder === undefined ? null : `a run of the command line is in progress in ${folder}`;
  }

  /** @throws Refusal */
  add(experiments: string[], by: string, scheduled?: { schedule: string; dueAt: string }): Run {
    const { store } = this.#context;
    const halt = this.halted();
    if (this.#isClosed) throw new Refusal(409, 'the server is shutting down');
    if (halt !== null) throw new Refusal(409, `runs are halted since ${halt.at}: ${halt.reason}; resume them first`);
    if (store.unfinished.filter(({ status }) => status === 'queued').length >= MAX_QUEUED) {
      throw new Refusal(429, `${MAX_QUEUED} runs are queued already; try again later`, { 'retry-after': '30' });
    }
    const run = newRunId();
    if (!store.commit(by, { event: 'run-queued', run, experiments, ...scheduled })) throw unwritableLog();
    this.advance();
    return store.runs.get(run)!;
  }

  /** Starts the next run, if it may start. */
  advance(): void {
    const { store, archive, host, events, config } = this.#context;
    if (this.halted() !== null || this.#active !== null) return;
    const [run] = store.unfinished;
    if (run === undefined || archive.busyFolder() !== undefined) return;
    const { id, experiments, startedBy: by } = run;
    if (!store.commit(actors.server, { event: 'run-started', run: id })) {
      this.abort(run, actors.server);
      return;
    }
    const job = host.startJob(
      { kind: 'run', config, results: archive.results, id, experiments, by },
      ({ progress }) => {
        if (progress !== undefined)
          events.publish({ at: new Date().toISOString(), event: 'progress', run: id, progress });
      },
    );
    this.#active = { job, settled: job.ended.then((end) => this.#finish(run, end)) };
  }

  async #finish(run: Run, end: JobEnd): Promise<void> {
    // The run may have seen a halt before the server did. That is no failure of the run.
    this.halted();
    await settle(this.#context, run, end);
    this.#active = null;
    this.advance();
  }

  /** Does nothing to a run that has finished, or is stopping already. */
  abort(run: Run, by: string): void {
    const { store } = this.#context;
    if (run.status === 'finished' || run.abortedBy !== null) return;
    // The stop does not wait for the disk.
    if (run.status === 'running') this.#active?.job.abort();
    store.record(by, { event: 'run-aborted', run: run.id });
    if (run.status === 'running') return;
    const reason = `stopped by ${by} before it started`;
    store.record(actors.server, { event: 'run-finished', run: run.id, verdict: 'aborted', reason, exitCode: null });
  }

  abortAll(by: string): void {
    for (const run of this.#context.store.unfinished) this.abort(run, by);
  }

  /** Reads the kill switch, and logs a change that the command line has made. */
  halted(): Halt | null {
    return this.#switching > 0 ? this.#context.host.killSwitch.halted() : this.#readSwitch(actors.commandLine);
  }

  halt(reason: string, by: string): Promise<void> {
    this.abortAll(by);
    return this.#switch(by, this.#context.host.killSwitch.halt(reason));
  }

  resume(by: string): Promise<void> {
    return this.#switch(by, this.#context.host.killSwitch.resume());
  }

  async #switch(by: string, change: Promise<unknown>): Promise<void> {
    this.#switching += 1;
    await change.finally(() => {
      this.#switching -= 1;
      this.#readSwitch(by);
    });
  }

  #readSwitch(by: string): Halt | null {
    const { store, host } = this.#context;
    const halt = host.killSwitch.halted();
    if (halt === null && store.halt !== null) store.record(by, { event: 'resumed' });
    if (halt !== null && store.halt === null) {
      store.record(by, { event: 'halted', reason: halt.reason });
      this.abortAll(by);
    }
    return halt;
  }

  /** Resolves when the current run has removed its faults. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.abortAll('server shutdown');
    await this.#active?.settled;
  }
}
