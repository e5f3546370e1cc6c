import { caseEvents, hasVerdict, type KnownTraffic } from '@qflow/core';
import { sortBy } from 'es-toolkit';
import { digestOf } from '../cases/case-id.ts';
import type { Subject } from '../cases/subject.ts';
import { NO_TIME } from '../instruments/harness/case-log.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { EarlierRuns, type Present, type Standing } from '../plan/earlier-runs.ts';
import { type Job, jobsOf, type Past } from '../plan/jobs.ts';
import type { Write } from '../plan/model/exchange.ts';
import type { explain } from '../plan/model/untested.ts';
import type { Plan, PlanRow } from '../plan/plan.ts';
import { isTimed, type Selection, timeLimitOf } from '../plan/selection.ts';
import { Coverage } from './coverage.ts';
import { Deadline } from './deadline.ts';
import { Ledger } from './ledger.ts';
import { Progress } from './progress.ts';

// Decides which job runs next. A full run has one pass. A run with little time has three, each in the order of `inOrder`:
//
// 1. The paths that have failed in an earlier run get all their cases.
// 2. Each path that is new or changed gets its best race and its best fault, so that no path waits for the 20 cases of another.
// 3. All paths get their other cases, and their partners.

const OUTLASTED = 'has used up the time of --for';

export interface Pass {
  readonly label: string;
  /** Absent: it is for every path. */
  readonly standings?: readonly Standing[];
  readonly hasOnlyBest?: true;
}

const PASSES = {
  failed: { label: 'failed before ', standings: ['failed'] },
  best: { label: 'best cases ', standings: ['changed', 'untried'], hasOnlyBest: true },
  all: { label: '' },
} as const satisfies Record<string, Pass>;

/** A path, or a request whose path is still unknown. */
export interface Ranked {
  readonly endpoint: string;
  readonly id?: string;
  readonly risk: number;
}

interface Options {
  readonly selection: Selection;
  readonly present: Present;
  /** As the latest plan has it. */
  known(): KnownTraffic | undefined;
  /** The expected time of a job. */
  msOf(job: Job): number;
  riskOf(sample: Write): number;
  /** The digest of its statements. */
  statementsOf(sample: Write): string;
  readonly sendersOf: Ledger['sendersOf'];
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
  readonly #unfinished = new Map<string, Write>();
  readonly #earlier: EarlierRuns;
  readonly #rows = new Map<string, PlanRow>();
  #pass: Pass = PASSES.all;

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
    this.ledger.sendersOf = options.sendersOf;
    this.ledger.located.changes = options.selection.changes;
    this.#earlier = new EarlierRuns(instruments.run.earlier ?? [], options.present);
  }

  get pass(): Pass {
    return this.#pass;
  }

  /** The caller runs all due jobs in each pass. */
  *passes(): Iterable<void> {
    const { run, log } = this.#instruments;
    if (this.deadline.wasOverAtStart) {
      run.tell?.(`The observation ${OUTLASTED}, so only the first few cases run.`);
      log.leaveOut('all but the first few cases', `the observation ${OUTLASTED}`);
    }
    const isDivided = isTimed(this.#options.selection) && typeof run.selection !== 'object';
    // A baseline file vouches for a path as a whole.
    const first = run.baseline?.isUpdated ? [PASSES.failed] : [PASSES.failed, PASSES.best];
    for (const pass of [...(isDivided ? first : []), PASSES.all]) {
      if (this.deadline.isOver) return;
      this.#pass = pass;
      this.progress.begin(pass.label);
      yield;
    }
  }

  /** Whether the present pass is for this path. @param id absent: for any path of the endpoint */
  wants(endpoint: string, id?: string): boolean {
    return this.#pass.standings?.includes(this.#earlier.standingOf(endpoint, id)) ?? true;
  }

  /** First by the earlier runs, and then by risk. */
  inOrder<One>(all: readonly One[], rankedOf: (one: One) => Ranked): readonly One[] {
    const keyed = all.map((one) => {
      const { endpoint, id, risk } = rankedOf(one);
      return { one, safety: -risk, ...this.#earlier.priorityOf(endpoint, id) };
    });
    return sortBy(keyed, ['urgency', 'testedAt', 'safety']).map(({ one }) => one);
  }

  readonly rankedOf = ({ path }: Job): Ranked => ({
    endpoint: path.endpoint.name,
    id: path.id,
    risk: this.#options.riskOf(path.sample),
  });

  /** Puts the rows of a plan into the result. A later plan adds its new ones, and removes the due paths that it lacks. */
  list(rows: readonly PlanRow[]): void {
    const { coverage } = this;
    const titles = new Set(rows.map(({ title }) => title));
    for (const title of coverage.open)
      if (this.#rows.has(title) && !titles.has(title) && !this.#samples.has(title)) coverage.drop(title);
    for (const row of rows) {
      const { title, cause, untestedReason } = row;
      const isNew = coverage.outcomeOf(title) === undefined;
      this.#rows.set(title, row);
      if (isNew) coverage.plan(title, this.#plannedOf(row), cause);
      if (!isNew || cause !== 'cut-short' || untestedReason === undefined) continue;
      coverage.end(title, untestedReason);
      this.#instruments.run.tell?.(coverage.lineOf(title), 'detail');
    }
  }

  /** The jobs of the present pass that have not begun. */
  due(plan: Plan): readonly Job[] {
    if (this.ledger.hasRunCase && typeof this.#instruments.run.selection === 'object') return [];
    const jobs = this.#jobsOf(plan, this.#pass).filter(({ path }) => this.wants(path.endpoint.name, path.id));
    this.progress.expect(jobs, this.#options.msOf);
    return isTimed(this.#options.selection) ? this.inOrder(jobs, this.rankedOf) : jobs;
  }

  /** Gives the subject of a job to an engine. The job is due again unless the engine comes back for more. */
  async *run(job: Job, open: () => Subject | Promise<Subject>): AsyncIterable<Subject> {
    const { title } = job.path;
    const { hasOnlyBest = false } = this.#pass;
    const undo = this.#begin(job);
    let isDone = false;
    try {
      yield { ...(await open()), ...(hasOnlyBest && { share: 'best' as const }) };
      isDone = true;
    } finally {
      // The pairs of a path without a verdict run with its next request.
      if (!isDone || (job.hasOwnCases && this.coverage.outcomeOf(title) === 'untested')) undo(isDone);
      else if (hasOnlyBest) this.#unfinished.set(title, job.sample);
      this.progress.end(job, isDone ? this.coverage.lineOf(title) : undefined);
    }
  }

  /** Takes back the verdict of a path, which gets its cases anew. */
  reopen(title: string, cause: 'cut-short' | 'no-time', request?: string): void {
    const planned = this.#plannedOf(this.#rows.get(title)!);
    const path = planned.path && { ...planned.path, ...(request && { request }) };
    this.coverage.plan(title, { ...planned, ...(path && { path }) }, cause);
  }

  /**
   * After the last pass: tells which paths the time has not sufficed for, and what earlier runs know.
   * @param unexplored the endpoints with a request that has had no replay, and so may have further paths and partners
   */
  conclude(plan: Plan, unexplored: readonly string[] = []): void {
    const { coverage } = this;
    const { log } = this.#instruments;
    const selected = plan.rows.filter(({ cause }) => cause === 'cut-short');
    for (const name of new Set(selected.map(({ planned }) => planned.endpoint.name))) {
      const earlier = this.#earlier.describe(name);
      if (earlier !== undefined) log.record(caseEvents.earlier, earlier);
    }
    if (!this.deadline.isOver) return;
    for (const title of coverage.open) coverage.skip(title, 'no-time');
    const due = new Set(this.#jobsOf(plan, PASSES.all).map(({ path }) => path.title));
    const begun = plan.paths.filter(
      ({ title, endpoint }) =>
        (due.has(title) || unexplored.includes(endpoint.name)) && hasVerdict({ outcome: coverage.outcomeOf(title)! }),
    );
    for (const { title } of begun) if (!this.#unfinished.has(title)) coverage.limit(title, 'some');
    if (begun.length > 0) log.leaveOut(`further cases of ${begun.length} of ${plan.paths.length} paths`, NO_TIME);
  }

  /** With the facts by which a later run knows it again. One case tells such a run nothing. */
  #plannedOf({ planned, path }: PlanRow): PlanRow['planned'] {
    if (!planned.path || !path || typeof this.#instruments.run.selection === 'object') return planned;
    const { present, statementsOf } = this.#options;
    const { code } = present;
    return { ...planned, path: { ...planned.path, statements: statementsOf(path.sample), ...(code && { code }) } };
  }

  #jobsOf(plan: Plan, { hasOnlyBest }: Pass): readonly Job[] {
    const hasPartners = !hasOnlyBest && this.#options.selection.suites.includes('races');
    return jobsOf(hasPartners ? plan : { ...plan, pairings: [], crossTestPairs: [] }, {
      samples: this.#samples,
      unfinished: hasOnlyBest ? new Map() : this.#unfinished,
      pairings: this.#pairings,
      borrowings: this.borrowings,
      isUntested: (title) => !this.coverage.mayRace(title),
      isLost: this.#options.isLost ?? (() => false),
    });
  }

  /** Returns the function that makes the job's pairs due again, and its own cases too unless they have ended. */
  #begin(job: Job): (hasEnded: boolean) => void {
    const { path, sample, hasOwnCases, pairings, borrowings } = job;
    const { title } = path;
    const tried = this.#samples.get(title) ?? [];
    const goesOn = hasOwnCases && this.#unfinished.get(title) === sample;
    const isFirst = hasOwnCases && !goesOn;
    // The result names the test that has given a path its verdict.
    if (isFirst && sample.test !== undefined && (tried.length > 0 || this.coverage.open.includes(title)))
      this.reopen(title, 'cut-short', digestOf(sample.test));
    if (isFirst) this.#samples.set(title, [...tried, sample]);
    if (hasOwnCases) this.#unfinished.delete(title);
    for (const { key } of pairings) this.#pairings.add(key);
    this.progress.start(job);
    return (hasEnded) => {
      for (const { key } of pairings) if (!hasEnded) this.#pairings.delete(key);
      for (const { key } of borrowings) this.borrowings.delete(key);
      if (hasEnded) return;
      if (isFirst) this.#samples.set(title, tried);
      if (goesOn) this.#unfinished.set(title, sample);
    };
  }
}
