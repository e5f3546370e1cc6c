import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { RunRecord } from '@qflow/report';
import { activeWriter, namesIn, recordsFolder, recordsIn } from '@qflow/runner/results';
import { actors } from './audit-log.ts';
import { outcomeOf, type Run } from './run.ts';
import type { Store } from './store.ts';

/** A folder that `qflow-chaos run` wrote. Its files are those of the last of its runs. */
interface Folder {
  readonly changedMs: number;
  readonly runs: readonly Run[];
}

/** The dashboard and the metrics look at so many runs. */
const RECENT_RECORDS = 100;

/** Reads the results folder: the server's runs, and those of the command line. Only summaries stay in memory. */
export class Archive {
  readonly results: string;
  readonly #store: Store;
  #folders = new Map<string, Folder>();

  constructor(results: string, store: Store) {
    this.results = results;
    this.#store = store;
  }

  /** Newest first. Each call looks at every folder of the command line. */
  runs(): readonly Run[] {
    this.#folders = new Map(this.#otherFolders().map((name) => [name, this.#read(name)]));
    const others = [...this.#folders.values()].flatMap(({ runs }) => runs);
    return [...others, ...this.#store.runs.values()]
      .sort((one, other) => Number(one.queuedAt > other.queuedAt) - Number(one.queuedAt < other.queuedAt))
      .reverse();
  }

  find(id: string): Run | undefined {
    return this.#store.runs.get(id) ?? this.runs().find((run) => run.id === id);
  }

  recordOf(run: Run): RunRecord | undefined {
    return recordsIn(join(this.results, this.#folderOf(run))).find(({ id }) => id === run.id);
  }

  /** A value that is computed from the recent records, oldest first, and again only when these change. */
  derived<Value>(compute: (records: readonly RunRecord[]) => Value): () => Value {
    let cached: { readonly key: string; readonly value: Value } | undefined;
    return () => {
      const recent = this.runs()
        .filter(({ status, startedAt }) => status === 'finished' && startedAt !== null)
        .slice(0, RECENT_RECORDS);
      const key = recent.map(({ id }) => id).join();
      if (cached?.key !== key) cached = { key, value: compute(this.#recordsOf(recent).reverse()) };
      return cached.value;
    };
  }

  #recordsOf(runs: readonly Run[]): RunRecord[] {
    const folders = new Set(runs.map((run) => this.#folderOf(run)));
    const records = [...folders].flatMap((name) => recordsIn(join(this.results, name)));
    return runs.flatMap(({ id }) => records.find((record) => record.id === id) ?? []);
  }

  fileOf(run: Run, name: 'report.html' | 'result.json'): string | null {
    const folder = this.#folderOf(run);
    const isReplaced = (this.#folders.get(folder)?.runs.at(-1) ?? run).id !== run.id;
    const path = join(this.results, folder, name);
    return !isReplaced && existsSync(path) ? path : null;
  }

  /** The folder in which a run of the command line is at work, if there is one. */
  busyFolder(): string | undefined {
    return this.#otherFolders().find((name) => activeWriter(join(this.results, name)) !== undefined);
  }

  #otherFolders(): readonly string[] {
    return namesIn(this.results, 'folders').filter((name) => !this.#store.runs.has(name));
  }

  #folderOf(run: Run): string {
    for (const [name, { runs }] of this.#folders) if (runs.includes(run)) return name;
    return run.id;
  }

  #read(name: string): Folder {
    const path = join(this.results, name);
    const changedMs = changedAt(join(path, recordsFolder));
    const known = this.#folders.get(name);
    return known?.changedMs === changedMs ? known : { changedMs, runs: recordsIn(path).map(runOf) };
  }
}

function changedAt(path: string): number {
  try {
    return statSync(path).mtimeMs;
  } catch {
    return 0;
  }
}

const runOf = (record: RunRecord): Run => ({
  id: record.id,
  status: 'finished',
  ...outcomeOf(record),
  experiments: record.experiments.map(({ id }) => id),
  schedule: null,
  startedBy: actors.commandLine,
  abortedBy: null,
  queuedAt: record.startedAt,
  startedAt: record.startedAt,
  finishedAt: new Date(Date.parse(record.startedAt) + record.durationMs).toJSON(),
});
