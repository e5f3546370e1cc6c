import type { Message, Reply } from '@qflow/adapters';
import { unnamedIn } from '@qflow/systems';
import { uniq } from 'es-toolkit';
import type { Subject } from '../../../cases/subject.ts';
import type { UntestedReason } from '../../../plan/model/untested.ts';
import type { Observation, Outcome, Replay } from '../observation.ts';
import { type MigratedCopy, outcomeOf } from '../observe/observer.ts';
import type { Given } from '../worker/command.ts';
import type { Confinement } from '../worker/confinement.ts';
import { isAmongContainers } from '../worker/outreach.ts';
import type { Pauses } from '../worker/pauses.ts';
import type { TestProcess } from '../worker/test-process.ts';
import { type Announced, endpointOf, type Follower } from '../worker/test-run.ts';
import {
  droppedLinesPart,
  failedBehindLandlock,
  reasonAfterDecline,
  reasonAfterFailedCommand,
  reasonAfterMiss,
  reasonAfterRefusedDial,
  refusedDialPart,
} from '../worker/wording.ts';
import type { Worker } from '../worker/worker.ts';
import type { PausePlan } from './pause-plan.ts';
import type { SharedFiles } from './shared-files.ts';

/** The settings of a start, and the data with which its stores begin. */
type Start = Given & { readonly copy?: MigratedCopy | undefined };

/** The knowledge that all workers of one round share. */
export interface Round {
  /** The pause plans that a worker has taken. */
  readonly taken: Set<PausePlan>;
  /** The names of the observed tests, in their order. */
  readonly names: readonly string[];
  readonly files: SharedFiles;
  change(message: Message<'change'>): Reply<'change'>;
  readonly confinement: Confinement;
  /** By the key of a stop: the reason that holds unless a later round gets further. */
  readonly doubts: Map<string, UntestedReason>;
  isSkipped(endpoint: string): boolean;
  isLate(): boolean;
  /** The last one, from any worker. */
  replayOf(observation: Observation): Replay | undefined;
  /** Takes a replay that matches its observation, and gives the subjects that are due in this pause. */
  onReplay(replay: Replay, pauses: Pauses, worker: Worker): AsyncIterable<Subject>;
  /** For a request that no further run will make testable. */
  onUntested(observation: Observation, untestedReason: UntestedReason): void;
  /** Whether a replay without the observed writes stands all the same, since no further way to run its test would help. */
  takesWithoutWrites(observation: Observation): boolean;
}

const matches = (one: Outcome, { status, reportsError = one.reportsError }: Outcome): boolean =>
  one.status === status && (one.reportsError ?? reportsError) === reportsError;

const repeats = (replay: Replay, earlier = replay): boolean =>
  replay.effect === earlier.effect && replay.rowsBefore === earlier.rowsBefore;

/** The place of the stop at which the cases of a pause plan run. */
const endOf = ({ stops }: PausePlan): number => stops.at(-1)!.order;

const describe = ({ status, reportsError }: Outcome): string => `${status}${reportsError ? ' with errors' : ''}`;

/** The reason why a replay cannot stand for the test's own request. A response that never ends is judged later. */
function differenceOf({ outcome }: Observation, { response }: Replay, error: string): UntestedReason | undefined {
  if (outcome === undefined || (typeof response === 'string' && response !== 'broken')) return undefined;
  if (response !== 'broken' && matches(outcome, response)) return undefined;
  const replayed = response === 'broken' ? 'no response' : describe(response);
  return { cause: 'replay-differs', own: describe(outcome), replayed, error };
}

/** Runs the tests of one worker in one round, and pauses them at the stops of its pause plans. */
export class RoundWorker implements Follower {
  /** The keys of the stops that need no further pause plan for their own sake. */
  readonly reached = new Set<string>();
  /** The pause plans that this worker has taken. */
  readonly own = new Set<PausePlan>();
  /** Its runner has not waited for further tests. */
  hasRunnerEnded = false;
  /** Those of `own` that belong to the tests which run at present. */
  readonly #present = new Set<PausePlan>();
  readonly #share: readonly PausePlan[];
  readonly #worker: Worker;
  readonly #round: Round;
  readonly #pausePlans = new Map<string, PausePlan[]>();
  readonly #stops = new Map<string, Observation>();
  /** Replays that differ from their observation. The test's own response tells whether the replay or the test is to blame. */
  readonly #suspects = new Map<string, UntestedReason>();
  /** The stop of the first pause. */
  #firstPause: Observation | undefined;
  #hasRunCases = false;
  /** The last address outside the run that its command has tried. */
  #refusedDial: string | undefined;
  readonly #ofContainers = new Set<string>();
  /** Of the last test that has failed. */
  #error: string | undefined;
  #begun = 0;
  #process: TestProcess | undefined;

  constructor(worker: Worker, round: Round, pausePlans: readonly PausePlan[]) {
    this.#worker = worker;
    this.#round = round;
    this.#share = pausePlans;
    for (const pausePlan of pausePlans)
      for (const stop of pausePlan.stops) {
        this.#stops.set(stop.key, stop);
        this.#pausePlans.set(stop.key, [...(this.#pausePlans.get(stop.key) ?? []), pausePlan]);
      }
  }

  readonly on: NonNullable<Follower['on']> = { end: ({ error }) => (this.#error = error ?? this.#error) };

  /** Runs these tests in a new process. A test stays paused until the engine asks for the next subject. */
  async *subjects(start: Start): AsyncIterable<Subject> {
    yield* this.#follow(await this.#start(start));
  }

  /**
   * Runs the tests of its pause plans in the process that the worker keeps, and starts one only where that cannot run them.
   * @param isOneByOne it takes the next pause plan only after the last, so other workers take what it has no time for
   */
  async *warmSubjects(startOf: (tests: readonly string[]) => Start, isOneByOne: boolean): AsyncIterable<Subject> {
    const { taken } = this.#round;
    for (;;) {
      const due = this.#share.filter((pausePlan) => !taken.has(pausePlan)).slice(0, isOneByOne ? 1 : undefined);
      if (due.length === 0 || this.isLate()) return;
      this.#present.clear();
      for (const pausePlan of due) this.#take(pausePlan);
      const tests = uniq(due.flatMap(({ carrier }) => carrier ?? []));
      const { process: kept } = this.#worker;
      const process = kept?.canRun(tests)
        ? kept.goOn(tests, this)
        : await this.#start({ ...startOf(tests), goesOn: true });
      yield* this.#follow(process);
      this.hasRunnerEnded = process.run.exit !== undefined;
      if (this.hasRunnerEnded) return;
    }
  }

  async #start({ copy, ...given }: Start): Promise<TestProcess> {
    const { closedPorts, sandbox: wanted } = this.#round.confinement;
    const sandbox = wanted && (await this.#worker.sandboxFor(wanted));
    const stores = await this.#worker.freshStores(copy?.data);
    return this.#worker.start({ ...given, sandbox, closedPorts, isMigrated: copy?.isOfDjango }, stores, this);
  }

  async *#follow(process: TestProcess): AsyncIterable<Subject> {
    const { pauses, run } = process;
    this.#process = process;
    try {
      for await (const announced of process.announced()) {
        if (this.isLate()) return;
        const onOpenTransaction = () => this.onDeclined(announced, { cause: 'transaction' });
        try {
          yield* pauses.during(() => this.#pausePlan(announced, process), onOpenTransaction);
        } finally {
          // The end of the test process is only its consequence.
          run.throwIfStopped();
        }
        if (this.isLate()) return;
      }
    } finally {
      await this.#readRefusals();
    }
  }

  #take(pausePlan: PausePlan): void {
    this.#round.taken.add(pausePlan);
    this.own.add(pausePlan);
    this.#present.add(pausePlan);
  }

  /** Whether a pause before this stop may have kept its test from getting there. */
  hasPausedBefore({ order }: Observation): boolean {
    return this.#firstPause !== undefined && this.#firstPause.order < order;
  }

  /** The likely reason why its tests have missed a stop. */
  get whyMissed(): UntestedReason {
    const { exit, lateRefusal } = this.#process?.run ?? {};
    if (this.#refusedDial !== undefined && lateRefusal === undefined) return reasonAfterRefusedDial(this.#refusedDial);
    if (this.#round.confinement.sandbox && this.#begun === 0 && exit?.code)
      return reasonAfterFailedCommand(exit.summary);
    if (this.#round.confinement.closedPorts && this.#error && !lateRefusal) return failedBehindLandlock(this.#error);
    return reasonAfterMiss(lateRefusal);
  }

  nameOf(test: string): string {
    const { names } = this.#round;
    const place = this.#begun++;
    // Only a run of the whole command has tests with other names.
    return names[place] === test || names.includes(test) ? test : (names[place] ?? test);
  }

  wants(announced: Announced): boolean {
    const { taken, isSkipped } = this.#round;
    const stop = this.#stops.get(announced.key);
    this.#worker.instruments.outside.beforeRequest(announced.key);
    this.#process!.pauses.note(announced, isSkipped);
    if (stop === undefined || this.isLate()) return false;
    if (stop.hasRoute && announced.route !== undefined && endpointOf(announced) !== stop.endpoint) return false;
    const pausePlans = this.#pausePlans
      .get(stop.key)!
      .filter((pausePlan) => this.#present.has(pausePlan) || !taken.has(pausePlan));
    for (const pausePlan of pausePlans.toSorted((one, other) => endOf(one) - endOf(other))) {
      // While this worker runs the cases of an earlier pause plan, another one may take this pause plan.
      const isBusy = [...this.#present].some((one) => endOf(one) >= stop.order);
      if (isBusy && endOf(pausePlan) > stop.order) continue;
      this.#take(pausePlan);
    }
    return pausePlans.length > 0;
  }

  onResponse({ key }: Announced, response: Message<'response'>): void {
    const untestedReason = this.#suspects.get(key);
    if (untestedReason !== undefined && matches(this.#stops.get(key)!.outcome!, outcomeOf(response)))
      this.#giveUp(key, untestedReason);
  }

  onDeclined({ key }: Announced, message: Message<'decline'>): void {
    this.#giveUp(key, reasonAfterDecline(message));
  }

  dial({ target, isOfContainers }: Message<'dial'>) {
    if (isOfContainers) this.#ofContainers.add(target);
    return { isAllowed: !this.#refuses(target) };
  }

  write({ path }: Message<'write'>): void {
    this.#round.files.claim(path, this.#worker);
  }

  change(message: Message<'change'>): Reply<'change'> {
    const reply = this.#round.change(message);
    const { what, why } = droppedLinesPart(message.path);
    if (reply.isDropped) this.#worker.instruments.log.leaveOut(what, why);
    return reply;
  }

  isLate(): boolean {
    return this.#round.isLate();
  }

  #refuses(target: string): boolean {
    if (isAmongContainers(target, this.#ofContainers) || !this.#round.confinement.isForeign(target)) return false;
    this.#refusedDial = target;
    const { what, why } = refusedDialPart(target);
    this.#worker.instruments.log.leaveOut(what, why);
    return true;
  }

  /** The sandbox also knows the connections that no adapter has seen. */
  async #readRefusals(): Promise<void> {
    const { application, run } = this.#worker.instruments;
    if (!this.#round.confinement.sandbox || run.signal.aborted) return;
    for (const { host, port } of await unnamedIn(application, run.cluster))
      this.#refuses(host.startsWith('/') ? host : `${host}:${port ?? 443}`);
  }

  #giveUp(key: string, untestedReason: UntestedReason): void {
    this.reached.add(key);
    this.#round.onUntested(this.#stops.get(key)!, untestedReason);
  }

  async *#pausePlan(announced: Announced, { pauses, earlierTests }: TestProcess): AsyncIterable<Subject> {
    const stop = this.#stops.get(announced.key)!;
    this.#firstPause ??= stop;
    const first = await pauses.replay(announced);
    // A pool may also have handed out a connection that an earlier case has cut.
    const isSecondNeeded =
      differenceOf(stop, first.replay, '') !== undefined && first.replay.untestedReason === undefined;
    const { replay, said } = isSecondNeeded ? await pauses.replay(announced, true) : first;
    if (stop.hasRoute && replay.route !== undefined && replay.endpoint !== stop.endpoint) return;

    const lacksWrites = !stop.isRead && stop.statements.summary !== '' && replay.writes.length + replay.commits === 0;
    // A test that does not clean up may meet its own rows, and then gets a new process.
    const isRerun = stop.carrier !== undefined && earlierTests.has(stop.carrier);
    if (isRerun && (lacksWrites || !repeats(replay, this.#round.replayOf(stop)))) return;

    const difference = differenceOf(stop, replay, said);
    if (difference !== undefined) {
      // Earlier cases may have damaged the memory of Node.js, so a new process gets the last word.
      if (!announced.forks && this.#hasRunCases) this.#round.doubts.set(stop.key, replay.untestedReason ?? difference);
      else if (replay.untestedReason !== undefined) this.#giveUp(stop.key, replay.untestedReason);
      else this.#suspects.set(stop.key, difference);
      return;
    }
    if (lacksWrites && replay.untestedReason === undefined && !this.#round.takesWithoutWrites(stop)) return;

    // Without a route, a random part of the address may give each run another name.
    const named = { ...replay, endpoint: stop.endpoint };
    this.reached.add(stop.key);
    pauses.keep(named);
    for await (const subject of this.#round.onReplay(named, pauses, this.#worker)) {
      this.#hasRunCases = true;
      yield subject;
    }
  }
}
