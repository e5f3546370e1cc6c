import { groupsOf, type NonEmpty } from '@qflow/core';
import { uniq } from 'es-toolkit';
import type { Subject } from '../../../cases/subject.ts';
import { Schedule } from '../../../engine/schedule.ts';
import type { Instruments } from '../../../instruments/harness/instruments.ts';
import type { ForeignKey } from '../../../instruments/state/stores.ts';
import type { Suite } from '../../../kinds/kind.ts';
import type { Present } from '../../../plan/earlier-runs.ts';
import type { Filter } from '../../../plan/filter.ts';
import { forecastOfJob } from '../../../plan/forecast.ts';
import type { Job } from '../../../plan/jobs.ts';
import type { Exchange } from '../../../plan/model/exchange.ts';
import type { UntestedReason } from '../../../plan/model/untested.ts';
import { type Plan, planOf } from '../../../plan/plan.ts';
import { Planner } from '../../../plan/planner.ts';
import type { Selection } from '../../../plan/selection.ts';
import type { Observation, Replay } from '../observation.ts';
import type { ObservedInTests, TestRequests } from '../plan/test-requests.ts';
import type { Pauses } from '../worker/pauses.ts';
import { explainInTests } from '../worker/wording.ts';
import type { Worker } from '../worker/worker.ts';
import { type PausePlan, pausePlanOf } from './pause-plan.ts';
import { offerOfTests, type Work } from './rounds.ts';

/** A request may take another path in each run. After so many pauses without a job, it gets no more. */
const MOST_VAIN_PAUSES = 3;
/** Of the time that is left, the replays before the cases of a pass may take so much. The others follow between the cases. */
const SHARE_OF_REPLAYS = 1 / 3;

/**
 * The replays and the jobs that the requests of the tests need. For tests, planning and execution are a loop.
 *
 * The observed run shows only statements. So a worker first pauses `test_spend` before its `POST /spend`, and replays that request
 * once, which shows the changed rows. Each such replay renews the plan. A pause then runs every job that the plan has for it.
 */
export class TestWork implements Work {
  readonly schedule: Schedule;
  readonly suites: readonly Suite[];
  /** Otherwise pauses only make replays. */
  #hasCases = false;
  /** The replays of a pass end when so much time is left. */
  #replaysEndAtMs = Number.NEGATIVE_INFINITY;
  readonly #instruments: Instruments;
  readonly #requests: TestRequests;
  readonly #filter: Filter;
  readonly #replayLog = { replays: new Map<string, Replay>(), untestedReasons: new Map<string, UntestedReason>() };
  /** The requests with a replay that a later pause plan could not use, each with the reason. */
  readonly #lost = new Map<string, UntestedReason | undefined>();
  /** The stops whose pause has kept their test from a later one. */
  readonly #disturbing = new Set<string>();
  readonly #vainPauses = new Map<string, number>();
  readonly #foreignKeys = new Map<string, ForeignKey>();
  #planned: { readonly observed: ObservedInTests; readonly plan: Plan } | undefined;

  constructor(
    instruments: Instruments,
    requests: TestRequests,
    filter: Filter,
    selection: Selection,
    present: Present,
  ) {
    this.#instruments = instruments;
    this.#requests = requests;
    this.#filter = filter;
    this.suites = selection.suites;
    this.schedule = new Schedule(instruments, {
      selection,
      present,
      explain: explainInTests,
      riskOf: (sample) => requests.riskOf(requests.of(sample)),
      statementsOf: (sample) => requests.of(sample).statements.digest,
      sendersOf: (shape) => requests.sendersOf(shape),
      known: () => this.planned.observed.known,
      msOf: (job) => this.forecastOf(job).ms,
      isLost: (exchange) => this.#lost.has(requests.of(exchange).key),
    });
  }

  get planned() {
    if (this.#planned === undefined) {
      const observed = this.#requests.observedWith(this.#replayLog, [...this.#foreignKeys.values()]);
      this.#planned = { observed, plan: planOf(observed, this.#filter) };
    }
    return this.#planned;
  }

  forecastOf(job: Job) {
    const forks = !this.#requests.of(job.sample).mayWriteLate;
    const planner = new Planner(offerOfTests(forks));
    return forecastOfJob(
      planner,
      job.sample.invocation.isGuessed ? ['races'] : this.suites,
      this.#instruments.application,
      job,
      this.planned.observed.paths,
    );
  }

  /** The reason why the requests of a path have had no pause plan with cases. */
  whyLost(writes: readonly Exchange[]): UntestedReason | undefined {
    return writes.map((write) => this.#lost.get(this.#requests.of(write).key)).find(Boolean);
  }

  readonly isSkipped = (endpoint: string): boolean => this.#requests.isSkipped(endpoint);

  readonly replayOf = ({ key }: Observation): Replay | undefined => this.#replayLog.replays.get(key);

  get carriers(): readonly string[] {
    const replayed = [...this.#replayLog.replays.values()].map((replay) => this.#requests.of(replay));
    return uniq(
      [...replayed, ...this.#requests.dueReplays(this.#replayLog, [])].flatMap(({ carrier }) => carrier ?? []),
    );
  }

  readonly isLate = (): boolean => {
    const { isOver, leftMs } = this.schedule.deadline;
    return isOver || (!this.#hasCases && leftMs < this.#replaysEndAtMs);
  };

  beginReplays(): void {
    const { leftMs } = this.schedule.deadline;
    this.#hasCases = false;
    this.#replaysEndAtMs = (1 - SHARE_OF_REPLAYS) * Math.max(0, leftMs);
  }

  beginCases(): void {
    this.#hasCases = true;
  }

  /** The endpoints with a request that still lacks its replay. */
  get unexplored(): readonly string[] {
    return this.#requests.dueReplays(this.#replayLog, []).map(({ endpoint }) => endpoint);
  }

  readonly isIndispensable = (observation: Observation): boolean =>
    !observation.isGuessed &&
    (this.#requests.isIndispensable(observation, this.#replayLog) ||
      (this.#hasCases &&
        this.#dueJobs().some(({ sample, hasOwnCases }) => hasOwnCases && sample.key === observation.key)));

  pausePlans(): readonly PausePlan[] {
    const { schedule } = this;
    if (this.#filter.only !== undefined && schedule.ledger.hasRunCase) return [];
    const ofReplays = this.#dueReplays().map((stops) => {
      const all = stops.map((stop) => ({ endpoint: stop.endpoint, risk: this.#requests.riskOf(stop) }));
      return { pausePlan: pausePlanOf(stops), ranked: schedule.inOrder(all, (one) => one)[0]! };
    });
    const jobs = this.#hasCases ? this.#dueJobs() : [];
    const ofJobs = jobs.map((job) => ({
      pausePlan: { ...pausePlanOf(this.#stopsOf(job)), expectedMs: () => this.forecastOf(job).ms },
      ranked: schedule.rankedOf(job),
    }));
    return schedule.inOrder([...ofJobs, ...ofReplays], ({ ranked }) => ranked).map(({ pausePlan }) => pausePlan);
  }

  /** The requests to replay in this pass, in groups that share a visit to their test. */
  #dueReplays(): readonly NonEmpty<Observation>[] {
    const { schedule } = this;
    const requests = this.#requests;
    const untested = this.#hasCases
      ? this.planned.plan.paths.filter(({ title }) => schedule.coverage.outcomeOf(title) === 'untested')
      : [];
    const due = requests.dueReplays(this.#replayLog, untested).filter(({ endpoint }) => schedule.wants(endpoint));
    if (!schedule.pass.hasOnlyBest) return groupsOf(due, ({ carrier = '' }) => carrier);
    // Each gets its cases in the same pause, so the login of a risky test has to wait for its own turn.
    return due.filter((one) => requests.isFirstChoice(one)).map((one) => [one]);
  }

  shorten({ stops }: PausePlan): boolean {
    const earlier = stops
      .slice(0, -1)
      .filter(({ key }) => this.#replayLog.replays.has(key) && !this.#disturbing.has(key));
    for (const { key } of earlier) this.#disturbing.add(key);
    return earlier.length > 0;
  }

  readonly onUntested = ({ key }: Observation, untestedReason: UntestedReason): void => {
    if (this.#replayLog.replays.has(key)) return void this.#lost.set(key, untestedReason);
    this.#replayLog.untestedReasons.set(key, untestedReason);
    this.#planned = undefined;
  };

  readonly onReplay = (replay: Replay, pauses: Pauses, worker: Worker): AsyncIterable<Subject> =>
    this.#subjectsIn(replay, pauses, worker);

  async *#subjectsIn(replay: Replay, pauses: Pauses, { instruments: { stores, run } }: Worker): AsyncIterable<Subject> {
    const { replays } = this.#replayLog;
    if (replay.effect !== undefined)
      for (const key of stores.foreignKeys) this.#foreignKeys.set(JSON.stringify(key), key);
    if (!replays.has(replay.key) || replays.get(replay.key)?.effect !== replay.effect) {
      replays.set(replay.key, replay);
      this.#planned = undefined;
    }
    if (!this.#hasCases) return run.onCase(`planning: ${replays.size} requests replayed`, 0, 0);

    let hasRun = false;
    const next = () => this.#dueJobs().flatMap((job) => this.#runnableIn(job, replay, pauses) ?? [])[0];
    for (let job = next(); job !== undefined && !this.isLate(); job = next()) {
      hasRun = true;
      yield* this.#run(job, pauses);
    }
    const count = hasRun ? 0 : (this.#vainPauses.get(replay.key) ?? 0) + 1;
    this.#vainPauses.set(replay.key, count);
    if (count >= MOST_VAIN_PAUSES && this.#dueJobs().some(({ at }) => at.key === replay.key))
      this.#lost.set(replay.key, undefined);
  }

  #run(job: Job, pauses: Pauses): AsyncIterable<Subject> {
    const { schedule } = this;
    const { observed } = this.planned;
    return schedule.run(job, () =>
      pauses.subjectOf(job, {
        observed,
        hasRaces: this.suites.includes('races'),
        logins: () => this.#requests.loginsBeside(this.#requests.of(job.sample)),
        isSkipped: this.isSkipped,
        isHabit: ({ effect }) => effect !== undefined && observed.isCommonToReads(effect),
        onBorrowed: ({ key }, hasMet) => schedule.borrowings.set(key, hasMet),
      }),
    );
  }

  #dueJobs(): readonly Job[] {
    const { plan } = this.planned;
    this.schedule.list(plan.rows.filter(({ path }) => path !== undefined));
    const isReachable = (exchange: Exchange): boolean => this.#isReachable(this.#requests.of(exchange));
    const pairings = plan.pairings.filter(({ alternatives }) => alternatives.some(({ first }) => isReachable(first)));
    this.schedule.progress.unplanned = this.#requests.countUnplanned(this.#replayLog, (endpoint) =>
      this.schedule.wants(endpoint),
    );
    const jobs = this.schedule.due({ ...plan, pairings });
    return jobs.filter(({ path }) => !this.#requests.awaitsKnownTest(path, this.#replayLog));
  }

  /** The part of a job that can run in the present pause. */
  #runnableIn(job: Job, replay: Replay, pauses: Pauses): Job | undefined {
    if (job.at.key !== replay.key || !pauses.has(job.sample)) return undefined;
    const pairings = job.pairings.filter(({ alternatives }) => alternatives.some(({ first }) => pauses.has(first)));
    return job.hasOwnCases || pairings.length + job.borrowings.length > 0 ? { ...job, pairings } : undefined;
  }

  /** Its pairs start from the checkpoints before their first requests. An earlier webhook is delivered again after it. */
  #stopsOf({ sample, at, pairings, hasOwnCases }: Job): NonEmpty<Observation> {
    const observationOf = (exchange: Exchange): Observation => this.#requests.of(exchange);
    const last = observationOf(at);
    const earlier = [...this.#replayLog.replays.values()]
      .map(observationOf)
      .filter(({ test, order }) => test === last.test && order < last.order);
    const others = [
      ...pairings.flatMap(({ alternatives }) => alternatives.map(({ first }) => observationOf(first))),
      ...earlier.filter(({ isEvent }) => isEvent && hasOwnCases),
    ];
    return [last, observationOf(sample), ...others.filter(this.#isReachable)];
  }

  readonly #isReachable = ({ key }: Observation): boolean => !this.#lost.has(key) && !this.#disturbing.has(key);
}
