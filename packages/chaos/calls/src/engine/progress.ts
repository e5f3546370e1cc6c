import type { CaseRun } from '@qflow/core';
import type { Job } from '../plan/jobs.ts';

const keyOf = ({ path, at }: Job): string => `${path.title} ${at.place}`;

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, one) => total + one, 0);

/** Counts the paths of one pass, and estimates the time that is left. */
export class Progress {
  /** How many jobs run at once. */
  workers = 1;
  /** With little time the plan grows during the cases. So many paths are still expected. */
  unplanned = 0;
  readonly #run: Pick<CaseRun, 'onCase' | 'tell'>;
  /** The titles of the paths with own cases. */
  readonly #all = new Set<string>();
  readonly #done = new Set<string>();
  /** The expected time of each job that has not ended. */
  #dueMs = new Map<string, number>();
  /** Two workers may run jobs of one path before one request, so these go by the job itself. */
  readonly #running = new Map<Job, { readonly title: string; readonly expectedMs: number; readonly fromMs: number }>();
  /** Of the jobs that have ended. */
  readonly #ms = { expected: 0, taken: 0 };
  #label = '';

  constructor(run: Pick<CaseRun, 'onCase' | 'tell'>) {
    this.#run = run;
  }

  /** @param label of a pass that is not the last, as in `best cases ` */
  begin(label: string): void {
    this.#label = label;
    this.#all.clear();
    this.#done.clear();
  }

  expect(jobs: readonly Job[], msOf: (job: Job) => number): void {
    this.#dueMs = new Map(jobs.map((job) => [keyOf(job), this.#dueMs.get(keyOf(job)) ?? msOf(job)]));
    for (const { path, hasOwnCases } of jobs) if (hasOwnCases) this.#all.add(path.title);
  }

  start(job: Job): void {
    const expectedMs = this.#dueMs.get(keyOf(job)) ?? 0;
    this.#dueMs.delete(keyOf(job));
    this.#running.set(job, { title: job.path.title, expectedMs, fromMs: performance.now() });
    this.#show();
  }

  /** @param line about its path; undefined where the job was broken off */
  end(job: Job, line: string | undefined): void {
    const { expectedMs, fromMs } = this.#running.get(job)!;
    this.#running.delete(job);
    if (line === undefined) return;
    this.#ms.expected += expectedMs;
    this.#ms.taken += performance.now() - fromMs;
    if (job.hasOwnCases) {
      this.#done.add(job.path.title);
      this.#run.tell?.(`[${this.#label}${this.#done.size}/${this.#total}] ${line}`, 'detail');
    }
    this.#show();
  }

  get #total(): number {
    return this.#all.size + this.unplanned;
  }

  #show(): void {
    const running = [...this.#running.values()];
    const { expected, taken } = this.#ms;
    const pace = expected > 0 ? taken / expected : 1;
    const ofRunning = running.map(({ expectedMs, fromMs }) =>
      Math.max(0, pace * expectedMs - (performance.now() - fromMs)),
    );
    const ofUnplanned = (this.unplanned * taken) / Math.max(1, this.#done.size);
    const ofAll = sum(ofRunning) + pace * sum(this.#dueMs.values()) + ofUnplanned;
    const leftMs = Math.max(...ofRunning, ofAll / this.workers);
    this.#run.onCase(running.map(({ title }) => title).join(', '), this.#done.size, this.#total, leftMs);
  }
}
