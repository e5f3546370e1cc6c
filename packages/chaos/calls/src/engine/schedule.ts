import type { KnownTraffic } from '@qflow/core';
import { digestOf } from '../cases/case-id.ts';
import type { Pass, Subject } from '../cases/subject.ts';
import { NO_TIME } from '../instruments/harness/case-log.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { type Job, jobsOf, type Past } from '../plan/jobs.ts';
import type { Write } from '../plan/model/exchange.ts';
import type { explain } from '../plan/model/untested.ts';
import type { Plan, PlanRow } from '../plan/plan.ts';
import { isTimed, type Selection, timeLimitOf } from '../plan/selection.ts';
import { Coverage } from './coverage.ts';
import { Deadline } from './deadline.ts';
import { Ledger } from './ledger.ts';
import { Progress } from './progress.ts';

const OUTLASTED = 'has used up the time of --for';

interface Options {
  readonly selection: Selection;
  /** As the latest plan has it. */
  known(): KnownTraffic | undefined;
  /** The expected time of a job. */
  msOf(job: Job): number;
  readonly explain?: typeof explain;
  isLost?: Past['isLost'];
}

/** Runs the jobs of a plan, for any source and any number of workers. It keeps their outcomes, their time and the progress. */
export class Schedule {
  readonly coverage: Coverage;
  readonly deadline: Deadline;
  readonly ledger = new Ledger();
  readonly progress: Progress;
  readonly borrowings = new Map<string, boolean>();
  readonly #instruments: Instruments;
  readonly #options: Options;
  readonly #samples = new Map<string, readonly Write[]>();
  readonly #pairings = new Set<string>();
  /** The titles of the paths whose faults have begun, in a pass of their own. */
  readonly #faulted = new Set<string>();
  readonly #rows = new Map<string, PlanRow>();
  #pass: Pass | undefined;

  constructor(instruments: Instruments, options: Options) {
    this.coverage = new Coverage(instruments.log, {
      known: { excuses: (unit) => options.known()?.excuses(unit) === true },
      explain: options.explain,
      isOfOneCase: typeof instruments.run.selection === 'object',
      isBounded: isTimed(options.selection),
    });
    this.deadline = new Deadline(instruments.recorder, this.coverage, timeLimitOf(options.selection));
    this.progress = new Progress(instruments.run);
    this.#instruments = instruments;
    this.#options = options;
  }

  /** The caller runs all due jobs in each pass. */
  *passes(): Iterable<void> {
    const { selection } = this.#options;
    if (this.deadline.wasOverAtStart) {
      const { run, log } = this.#instruments;
      run.tell?.(`The observation ${OUTLASTED}, so only the first few cases run.`);
      log.leaveOut('all but the first few cases', `the observation ${OUTLASTED}`);
    }
    const isDivided = isTimed(selection) && selection.suites.length > 1;
    for (const pass of isDivided ? (['races', 'faults'] as const) : [undefined]) {
      if (pass === 'faults' && this.deadline.isOver) return;
      this.#pass = pass;
      this.progress.begin(pass);
      yield;
    }
  }

  /** Puts the rows of a plan into the result. A later plan adds its new ones, and removes the due paths that it lacks. */
  list(rows: readonly PlanRow[]): void {
    const { coverage } = this;
    const titles = new Set(rows.map(({ title }) => title));
    for (const title of coverage.open)
      if (this.#rows.has(title) && !titles.has(title) && !this.#samples.has(title)) coverage.drop(title);
    for (const row of rows) {
      const { title, planned, cause, untestedReason } = row;
      const isNew = coverage.outcomeOf(title) === undefined;
      this.#rows.set(title, row);
      if (isNew) coverage.plan(title, planned, cause);
      if (!isNew || cause !== 'cut-short' || untestedReason === undefined) continue;
      coverage.end(title, untestedReason);
      this.#instruments.run.tell?.(coverage.lineOf(title), 'detail');
    }
  }

  /** The jobs of the present pass that have not begun. */
  due(plan: Plan): readonly Job[] {
    if (this.ledger.hasRunCase && typeof this.#instruments.run.selection === 'object') return [];
    const past = this.#past;
    const alone = { ...plan, pairings: [], crossTestPairs: [] };
    const jobs =
      this.#pass === 'faults'
        ? plan.paths.flatMap((path): Job | [] => {
            const sample = past.samples.get(path.title)?.at(-1);
            if (!sample || past.isUntested(path.title) || past.isLost(sample) || this.#faulted.has(path.title))
              return [];
            return { path, sample, at: sample, hasOwnCases: true, pairings: [], borrowings: [] };
          })
        : jobsOf(this.#options.selection.suites.includes('races') ? plan : alone, past);
    this.progress.expect(jobs, this.#options.msOf);
    return jobs;
  }

  /** Gives the subject of a job to an engine. The job is due again unless the engine comes back for more. */
  async *run(job: Job, open: (pass: Pass | undefined) => Subject | Promise<Subject>): AsyncIterable<Subject> {
    const { title } = job.path;
    const undo = this.#begin(job);
    let isDone = false;
    try {
      yield { ...(await open(this.#pass)), pass: this.#pass };
      isDone = true;
    } finally {
      // The pairs of a path without a verdict run with its next request.
      if (!isDone || (job.hasOwnCases && this.coverage.outcomeOf(title) === 'untested')) undo(isDone);
      this.progress.end(job, isDone ? this.coverage.lineOf(title) : undefined);
    }
  }

  /** Takes back the verdict of a path, which gets its cases anew. */
  reopen(title: string, cause: 'cut-short' | 'no-time', request?: string): void {
    const { planned } = this.#rows.get(title)!;
    const path = planned.path && { ...planned.path, ...(request && { request }) };
    this.coverage.plan(title, { ...planned, ...(path && { path }) }, cause);
  }

  /** After the last pass: tells which paths the time has not sufficed for. */
  conclude(plan: Plan): void {
    const { coverage } = this;
    if (!this.deadline.isOver) return;
    for (const title of coverage.open) coverage.skip(title, 'no-time');
    const raced = plan.paths.filter(({ title }) => this.#samples.has(title) && !this.#faulted.has(title));
    if (this.#pass !== undefined && raced.length > 0)
      this.#instruments.log.leaveOut(`the faults of ${raced.length} of ${plan.paths.length} paths`, NO_TIME);
  }

  get #past(): Past {
    return {
      samples: this.#samples,
      pairings: this.#pairings,
      borrowings: this.borrowings,
      isUntested: (title) => !this.coverage.mayRace(title),
      isLost: this.#options.isLost ?? (() => false),
    };
  }

  /** Returns the function that makes the job's pairs due again, and its own cases too unless they have ended. */
  #begin(job: Job): (hasEnded: boolean) => void {
    const { path, sample, hasOwnCases, pairings, borrowings } = job;
    const { title } = path;
    const tried = this.#samples.get(title) ?? [];
    const isFirstPass = hasOwnCases && this.#pass !== 'faults';
    // The result names the test that has given a path its verdict.
    if (isFirstPass && sample.test !== undefined && (tried.length > 0 || this.coverage.open.includes(title)))
      this.reopen(title, 'cut-short', digestOf(sample.test));
    if (isFirstPass) this.#samples.set(title, [...tried, sample]);
    else if (hasOwnCases) this.#faulted.add(title);
    for (const { key } of pairings) this.#pairings.add(key);
    this.progress.start(job);
    return (hasEnded) => {
      for (const { key } of pairings) if (!hasEnded) this.#pairings.delete(key);
      for (const { key } of borrowings) this.borrowings.delete(key);
      if (hasEnded) return;
      if (isFirstPass) this.#samples.set(title, tried);
      else if (hasOwnCases) this.#faulted.delete(title);
    };
  }
}
