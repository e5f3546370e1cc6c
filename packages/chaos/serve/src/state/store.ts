import type { ChaosVerdict } from '@qflow/core';
import { appendToAuditLog, type Change, type Entry, readAuditLog } from './audit-log.ts';
import type { Run } from './run.ts';

type EntryOf<Event> = Extract<Entry, { event: Event }>;

export interface StoreOptions {
  readonly results: string;
  /** False once another server owns the folder. */
  isOwner(): boolean;
  onEntry(entry: Entry): void;
  warn(line: string): void;
}

const RECENT_ENTRIES = 30;

/** The server's state. Only entries of the audit log change it, so a restart rebuilds it from the log. */
export class Store {
  /** The runs that a server has accepted, oldest first. */
  readonly runs = new Map<string, Run>();
  readonly pauses = new Map<string, EntryOf<'schedule-paused'>>();
  /** Schedules that a failure has paused, until their alert was tried. */
  readonly unalerted = new Set<string>();
  readonly lastDueMs = new Map<string, number>();
  /** The reason of a schedule's last skip, until it runs again. */
  readonly skips = new Map<string, string>();
  /** Deleted runs still count. */
  readonly totals = new Map<ChaosVerdict, number>();
  readonly recent: Entry[] = [];
  halt: EntryOf<'halted'> | null = null;
  readonly #options: StoreOptions;

  private constructor(options: StoreOptions) {
    this.#options = options;
  }

  static async open(options: StoreOptions): Promise<Store> {
    const store = new Store(options);
    for await (const entry of readAuditLog(options.results, options.warn)) store.#apply(entry);
    return store;
  }

  /** The running run, then the queue. */
  get unfinished(): readonly Run[] {
    return [...this.runs.values()].filter(({ status }) => status !== 'finished');
  }

  /** For a change that leads to faults: it takes effect only if it is on disk. Returns whether it did. */
  commit(by: string, change: Change): boolean {
    const entry = { at: new Date().toISOString(), by, ...change };
    const isWritten = this.#write(entry);
    if (isWritten) this.#publish(entry);
    return isWritten;
  }

  /** For all other changes: a full disk must not prevent a stop. */
  record(by: string, change: Change): void {
    const entry = { at: new Date().toISOString(), by, ...change };
    this.#write(entry);
    this.#publish(entry);
  }

  #write(entry: Entry): boolean {
    const { results, isOwner, warn } = this.#options;
    if (!isOwner()) return false;
    try {
      appendToAuditLog(results, entry);
      return true;
    } catch (thrown) {
      warn(`the audit log cannot be written: ${(thrown as Error).message}`);
      return false;
    }
  }

  #publish(entry: Entry): void {
    this.#apply(entry);
    this.#options.onEntry(entry);
  }

  #apply(entry: Entry): void {
    if (this.recent.push(entry) > RECENT_ENTRIES) this.recent.shift();
    const update = (id: string, fields: Partial<Run>) => Object.assign(this.runs.get(id) ?? {}, fields);

    switch (entry.event) {
      case 'run-queued':
        this.runs.set(entry.run, queuedRun(entry));
        if (entry.schedule === undefined) break;
        this.lastDueMs.set(entry.schedule, Date.parse(entry.dueAt ?? entry.at));
        this.skips.delete(entry.schedule);
        break;
      case 'run-started':
        update(entry.run, { status: 'running', startedAt: entry.at });
        break;
      case 'run-aborted':
        update(entry.run, { abortedBy: entry.by });
        break;
      case 'run-finished': {
        const { run, at, verdict, reason, exitCode } = entry;
        update(run, { status: 'finished', finishedAt: at, verdict, reason, exitCode });
        this.totals.set(verdict, (this.totals.get(verdict) ?? 0) + 1);
        break;
      }
      case 'run-deleted':
        this.runs.delete(entry.run);
        break;
      case 'schedule-skipped':
        this.skips.set(entry.schedule, entry.reason);
        break;
      case 'schedule-paused':
        this.pauses.set(entry.schedule, entry);
        if (entry.run !== undefined) this.unalerted.add(entry.schedule);
        break;
      case 'schedule-resumed':
        this.pauses.delete(entry.schedule);
        this.unalerted.delete(entry.schedule);
        break;
      case 'alert-sent':
      case 'alert-failed':
        this.unalerted.delete(entry.schedule);
        break;
      case 'halted':
        this.halt = entry;
        break;
      case 'resumed':
        this.halt = null;
    }
  }
}

const queuedRun = ({ run, experiments, schedule, by, at }: EntryOf<'run-queued'>): Run => ({
  id: run,
  status: 'queued',
  verdict: null,
  reason: null,
  exitCode: null,
  experiments,
  schedule: schedule ?? null,
  startedBy: by,
  abortedBy: null,
  queuedAt: at,
  startedAt: null,
  finishedAt: null,
});
