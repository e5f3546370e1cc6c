import { availableParallelism } from 'node:os';
import { isNonEmpty } from '@qflow/core';
import type { Subject } from '../../../cases/subject.ts';
import { runSource } from '../../../engine/engine.ts';
import type { Schedule } from '../../../engine/schedule.ts';
import type { Source } from '../../../engine/source.ts';
import { budgets } from '../../../kinds/attempts/budget.ts';
import type { Suite } from '../../../kinds/kind.ts';
import type { UntestedReason } from '../../../plan/model/untested.ts';
import type { Offer } from '../../../plan/planner.ts';
import type { Observation } from '../observation.ts';
import type { ObservedTests } from '../observe/tests.ts';
import type { Given } from '../worker/command.ts';
import type { Confinement } from '../worker/confinement.ts';
import type { Worker } from '../worker/worker.ts';
import { Attempts, type Way } from './attempts.ts';
import { Batches } from './batches.ts';
import { deal, type PausePlan, withShortEnd } from './pause-plan.ts';
import type { Pool } from './pool.ts';
import { type Round, RoundWorker } from './round-worker.ts';
import { SharedFiles } from './shared-files.ts';

/** A further worker has to start the command, which fewer replays than these do not repay. */
const REPLAYS_OF_WORKER = 8;

const IN_TESTS = 'the application runs inside its tests';

export const offerOfTests = (forks: boolean): Offer => ({
  budget: budgets.brief,
  abilities: {
    concurrency: true,
    kills: forks || 'Node.js cannot fork a test',
    connections: IN_TESTS,
    background: IN_TESTS,
    deployments: IN_TESTS,
  },
});

/** The work that rounds get done. */
export interface Work extends Pick<Round, 'isSkipped' | 'isLate' | 'replayOf' | 'onReplay' | 'onUntested'> {
  readonly schedule: Schedule;
  readonly suites: readonly Suite[];
  /** The tests that any pause plan is likely to need. */
  readonly carriers: readonly string[];
  /** The pause plans that are still due, the most urgent first. */
  pausePlans(): readonly PausePlan[];
  /** Lets the next pause plan to this test leave out the stops that this one has reached. False: it cannot. */
  shorten(pausePlan: PausePlan): boolean;
  /** Whether a request is worth a run of the whole command. */
  isIndispensable(observation: Observation): boolean;
}

/**
 * Runs the chosen tests on the workers, again and again, until each pause has been made or given up.
 *
 * In Python a worker keeps its process, and takes one test after the other. Otherwise it starts the command once in each round, with
 * its share of the tests. If `test_refund` then never sends its request, since it needs the rows of an earlier test, `Attempts` gives
 * it a new process in the next round, and then more company: its file, and at last the whole suite.
 */
export class Rounds {
  readonly #pool: Pool;
  readonly #observed: ObservedTests;
  readonly #given: Given;
  readonly #attempts: Attempts;
  readonly #tell: (line: string) => void;
  readonly #doubts = new Map<string, UntestedReason>();
  readonly #confinement: Confinement;
  /** Calendar time. Each file from before is the developer's, or one that the plain run has made. */
  readonly #beganMs = Date.now();
  /** The files of a warm process stay its own from round to round. */
  #filesOfWarm: SharedFiles | undefined;
  #copy: ObservedTests['copy'];
  /** Where pauses break the later tests of a process, a command with fewer tests wastes less. */
  #mostPausePlans = Number.POSITIVE_INFINITY;

  constructor(
    pool: Pool,
    observed: ObservedTests,
    given: Given,
    confinement: Confinement,
    tell: (line: string) => void,
  ) {
    this.#pool = pool;
    this.#observed = observed;
    this.#given = given;
    this.#copy = observed.copy;
    this.#attempts = new Attempts(
      observed.tests,
      observed.observations.every(({ mayWriteLate }) => !mayWriteLate),
    );
    this.#tell = tell;
    this.#confinement = confinement;
  }

  /** @param hasCases otherwise the pause plans only make replays */
  async run(work: Work, hasCases: boolean): Promise<void> {
    const batches = new Batches(this.#pool.size);
    for (let due = work.pausePlans(); due.length > 0 && !work.isLate(); due = work.pausePlans()) {
      const { leftMs } = work.schedule.deadline;
      const isWarm = due.some(({ carrier }) => this.#attempts.wayOf(carrier).isWarm);
      const size = hasCases && !isWarm ? batches.sizeOf(due.length, leftMs) : due.length;
      // A test that needs another way has to wait only while it is less urgent than half of the batch.
      const urgent = size < due.length ? due.slice(0, Math.ceil(size / 2)) : due;
      const way = this.#attempts.firstWayOf(urgent.map(({ carrier }) => carrier));
      const pausePlans = due
        .filter(({ carrier }) => this.#attempts.wayOf(carrier) === way)
        .slice(0, Math.min(size, this.#mostPausePlans));
      const beganMs = performance.now();
      const stops = pausePlans.flatMap((pausePlan) => pausePlan.stops).length;
      // Replays never wait, so they gain nothing from more workers than cores.
      const useful = hasCases
        ? pausePlans.length
        : Math.min(availableParallelism(), Math.ceil(stops / REPLAYS_OF_WORKER));
      const workers = await this.#pool.take(way.isParallel ? useful : 1);
      const isOneByOne = hasCases && way.isWarm === true;
      const queue = isOneByOne && !Number.isFinite(leftMs) ? withShortEnd(pausePlans, workers.length) : pausePlans;
      const shares = isOneByOne ? workers.map(() => queue) : deal(pausePlans, workers.length, hasCases);
      work.schedule.progress.workers = shares.length;

      if (!way.isWarm) await this.#pool.endProcesses();
      const round = this.#roundOf(work, way);
      const roundWorkers = shares.map((share, place) => new RoundWorker(workers[place]!, round, share));
      await allOrFirstError(workers.slice(0, shares.length), (worker, place) =>
        this.#runOn(worker, work, () => this.#subjectsOf(roundWorkers[place]!, shares[place]!, way, work, isOneByOne)),
      );
      if (!way.isWarm) batches.note(pausePlans.length, performance.now() - beganMs);
      if (!round.isLate() && !workers.some(({ isRetired }) => isRetired)) this.#review(shares, roundWorkers, way, work);
    }
  }

  /** From now on only one worker runs at a time. */
  useOneWorker(why: string): void {
    if (this.#pool.size > 1) this.#tell(`The cases run in one worker, since ${why}.`);
    this.#pool.size = 1;
  }

  #roundOf(work: Work, { isWarm }: Way): Round {
    const files =
      (isWarm && this.#filesOfWarm) || new SharedFiles((path) => this.useOneWorker(`two workers would change ${path}`));
    this.#filesOfWarm = isWarm && files;
    return {
      taken: new Set(),
      names: [...this.#observed.tests.keys()],
      isSkipped: work.isSkipped,
      files,
      change: (message) => this.#pool.olderFiles.change(message, this.#beganMs),
      confinement: this.#confinement,
      doubts: this.#doubts,
      isLate: work.isLate,
      replayOf: work.replayOf,
      onReplay: work.onReplay,
      onUntested: work.onUntested,
      takesWithoutWrites: ({ carrier }) => !this.#attempts.mayGetPredecessors(carrier),
    };
  }

  #subjectsOf(roundWorker: RoundWorker, share: readonly PausePlan[], way: Way, work: Work, isOneByOne: boolean) {
    const copy = this.#copy;
    const carriers = share.map(({ carrier }) => carrier);
    const chosen = this.#attempts.chosenFor([...carriers, ...(way.isWarm ? work.carriers : [])], way.company);
    // The last way repeats all conditions of the observed run.
    if (chosen === undefined) return roundWorker.subjects(this.#given);
    if (!way.isWarm) return roundWorker.subjects({ ...this.#given, chosen, copy });
    const { tests: later, files } = chosen;
    return roundWorker.warmSubjects((tests) => ({ ...this.#given, chosen: { tests, later, files }, copy }), isOneByOne);
  }

  async #runOn(worker: Worker, { schedule, suites }: Work, subjects: () => AsyncIterable<Subject>) {
    const { coverage, deadline, ledger } = schedule;
    worker.instruments.outside.expect(this.#observed.outreach.dialled);
    const source: Source = {
      budget: budgets.brief,
      get abilities() {
        return offerOfTests(worker.server.forks).abilities;
      },
      entriesLastFor: 'turn',
      coverage,
      deadline,
      ledger,
      subjects,
    };
    await this.#pool.whileBusy(worker, () => runSource(worker.instruments, source, suites));
  }

  /** Decides how each test that has missed a stop runs next. */
  #review(shares: readonly (readonly PausePlan[])[], roundWorkers: readonly RoundWorker[], way: Way, work: Work): void {
    const isReached = ({ key }: Observation): boolean => roundWorkers.some(({ reached }) => reached.has(key));
    const advanced = new Map<PausePlan['carrier'], boolean>();
    // A set-up that fails on migrated stores keeps every test from its stops.
    if (this.#copy?.isOfDjango === false && roundWorkers.every(({ reached }) => reached.size === 0)) {
      this.#copy = undefined;
      this.#attempts.mayBeWarm = false;
      return;
    }
    if (way.isWarm) {
      if (roundWorkers.some(({ hasRunnerEnded }) => hasRunnerEnded)) this.#attempts.mayBeWarm = false;
      const missed = shares.flat().filter(({ stops }) => !stops.every(isReached));
      for (const carrier of new Set(missed.map((pausePlan) => pausePlan.carrier)))
        if (this.#attempts.mayBeWarm) this.#attempts.advance(carrier, false, false);
      return;
    }
    let made = 0;
    let hasDisturbed = false;
    for (const pausePlan of new Set(shares.flat())) {
      const offered = roundWorkers.filter((_, place) => shares[place]!.includes(pausePlan));
      const candidates = offered.some(({ own }) => own.has(pausePlan))
        ? offered.filter(({ own }) => own.has(pausePlan))
        : offered;
      const missed = pausePlan.stops.filter((stop) => !isReached(stop));
      if (!isNonEmpty(missed)) {
        made += 1;
        if (!way.isParallel && way.company !== 'all' && this.#confinement.sandbox === undefined)
          this.useOneWorker('some tests pass alone, and fail beside another worker');
        continue;
      }
      const roundWorker = candidates.find((one) => !one.hasPausedBefore(pausePlan.stops[0]));
      // A new process takes the place of one that pauses may have damaged.
      if (roundWorker === undefined) {
        hasDisturbed = true;
        continue;
      }
      // The pause plan's own first pause may be to blame, so the next one does without it.
      if (roundWorker.hasPausedBefore(missed[0]) && work.shorten(pausePlan)) continue;
      if (!advanced.has(pausePlan.carrier)) {
        const mayRunAll = missed.some(work.isIndispensable);
        advanced.set(pausePlan.carrier, this.#attempts.advance(pausePlan.carrier, shares.length === 1, mayRunAll));
      }
      if (!advanced.get(pausePlan.carrier))
        for (const stop of missed) work.onUntested(stop, this.#doubts.get(stop.key) ?? roundWorker.whyMissed);
    }
    this.#mostPausePlans = hasDisturbed ? Math.max(shares.length, 2 * made) : 2 * this.#mostPausePlans;
  }
}

/** The error of one worker ends the others at once. That of a retired worker is only the echo of its end. */
async function allOrFirstError(workers: readonly Worker[], work: (worker: Worker, place: number) => Promise<void>) {
  const errors: unknown[] = [];
  async function guarded(worker: Worker, place: number): Promise<void> {
    try {
      await work(worker, place);
    } catch (thrown) {
      if (worker.isRetired) return;
      errors.push(thrown);
      for (const other of workers) other.retire(new Error('another worker has failed'));
    }
  }
  await Promise.all(workers.map(guarded));
  if (errors.length > 0) throw errors[0];
}
