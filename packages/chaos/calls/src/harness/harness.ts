import type { Json } from '@qflow/checkers';
import { type CaseRun, caseEvents } from '@qflow/core';
import type { Application, Reply } from '@qflow/systems';
import { type Fact, STATUS, STEP } from '../effects/facts.ts';
import { Grader, type Grounds } from '../effects/grader.ts';
import { type Line, Masks } from '../effects/masks.ts';
import { isWrittenBy } from '../effects/roles.ts';
import { type OpenStore, Stores } from '../state/stores.ts';
import { commonTo, type Point } from '../trace/point.ts';
import { Recorder } from '../trace/recorder.ts';
import { unscheduledIn } from '../trace/unscheduled.ts';
import { Deferral } from './deferral.ts';
import { Execution, type Instruments, type Scenario } from './execution.ts';
import { INTERNAL_ADVICE, internalErrorIn } from './internal-error.ts';
import { Learnt } from './learnt.ts';
import { Processes } from './processes.ts';
import { isServerError, NotServed, Requester } from './requester.ts';

/** A run without a fault, in which each request has ended before the next. */
export interface Sample {
  readonly facts: readonly Fact[];
  readonly lacksReads?: boolean;
  readonly responses: readonly Fact[];
  readonly replies: readonly (Reply | undefined)[];
  /** The calls of each request. */
  readonly traces: readonly (readonly Point[])[];
  /** The time that its item took, and that of its requests with the reading of their effect. */
  readonly prefixMs?: number;
  readonly requestsMs?: number;
}

/** The runs of one order. Every further one may teach the masks more. */
export interface Reference {
  readonly scenario: Scenario;
  /** Indices of requests. */
  readonly order: readonly number[];
  readonly samples: Sample[];
}

/** A pool may still hold connections that an earlier case has broken. */
const TRIES = 3;

export const NO_TIME = 'the time was over';

export const callsOf = ({ samples }: Reference, request = 0): readonly Point[] =>
  // How often a worker wakes up depends on chance.
  commonTo(samples.map(({ traces }) => traces[request]!)).filter(
    ({ isBlocking, occurrence }) => !isBlocking || occurrence === 1,
  );

/** Everything that the cases of one experiment share. */
export class Harness implements Instruments {
  readonly run: CaseRun;
  readonly application: Application;
  readonly recorder: Recorder;
  readonly requester: Requester;
  readonly stores: Stores;
  readonly processes: Processes;
  readonly deferral: Deferral;
  readonly learnt: Learnt;
  masks: Masks;
  sparesReads = false;
  readonly #beganMs: number;
  readonly #told = new Set<string>();

  /** @param unsteadyFields paths that this suite never compares */
  constructor(
    run: CaseRun,
    application: Application,
    { unsteadyFields, openStore }: { unsteadyFields?: RegExp; openStore?: OpenStore } = {},
  ) {
    this.run = run;
    this.application = application;
    this.recorder = new Recorder(run, application.services);
    this.#beganMs = this.recorder.nowMs;
    this.learnt = Learnt.in(run);
    this.processes = new Processes(run, application.services);
    this.deferral = new Deferral(run, this.recorder, this.processes);
    this.requester = new Requester(run, application, this.recorder, this.deferral, this.learnt);
    this.stores = new Stores(application, run.cluster, openStore);
    this.masks = new Masks(application.requests.ignore, unsteadyFields);
    this.recorder.filter.ignored = application.services.flatMap(({ name, nodes }) =>
      application.requests.ignore?.includes(name) ? nodes : [],
    );
    this.recorder.onCall = (call) => this.stores.onCall(call);
  }

  /** Whether no call has come between requests so far. */
  get isSilent(): boolean {
    return !this.requester.hasBackground && this.recorder.background.strays.length === 0;
  }

  /** The share of the time for its cases that is over. 0 without a limit, and for a case that was asked for by name. */
  get spentShare(): number {
    const { withinMs, selection } = this.run;
    if (withinMs === undefined || typeof selection === 'object') return 0;
    return (this.recorder.nowMs - this.#beganMs) / Math.max(1, withinMs);
  }

  /**
   * Leaves no call held and no connection open, however the work ends.
   * @param wasSilent an earlier experiment has listened for timers and workers, and has found none
   */
  async use(work: (harness: Harness) => Promise<void>, wasSilent = false): Promise<void> {
    try {
      if (!wasSilent || !(await this.recorder.isStillSilent())) await this.recorder.listenWhileIdle();
      await work(this);
      for (const { what, why } of await unscheduledIn(this.run.cluster, this.recorder.filter)) this.leaveOut(what, why);
      this.tellUnsteadyRows();
    } catch (thrown) {
      const internal = internalErrorIn(thrown);
      throw internal === undefined ? thrown : new Error(`${internal}. ${INTERNAL_ADVICE}`);
    } finally {
      const { tap } = this.recorder;
      await Promise.allSettled([
        this.deferral.resume(),
        tap.release('deliver'),
        tap.disconnect([]),
        this.stores.close(),
      ]);
    }
  }

  tellUnsteadyRows(): void {
    for (const { kind, subject } of this.masks.unsteady.filter((fact) => !fact.expires && !fact.isOfQueueLibrary))
      this.leaveOut(
        `the ${kind} rows of ${subject}`,
        'they also come and go without a fault, so they are not compared',
      );
  }

  async openStores(): Promise<void> {
    await this.stores.close();
    for (const [service, why] of await this.stores.open()) this.leaveOut(`the data of ${service}`, why);
  }

  /** Replaces all data and processes by those of a new deployment. It needs `firstStart`. */
  async startAnew(): Promise<void> {
    const { cluster, signal, heartbeat } = this.run;
    const firstStart = cluster.firstStart!;
    await this.stores.close();
    await firstStart.reset();
    for (let command = 0; command < firstStart.commands; command++) await firstStart.run(command, signal);
    heartbeat?.();
    for (const node of this.processes.own) await cluster.processes!.start(node);
    await this.openStores();
  }

  /** Learns the calls and the effect of one request. @throws NotServed */
  async learn(scenario: Scenario): Promise<Reference> {
    if (!this.sparesReads) await this.#maskEffectsOfReads(scenario);
    const plain = await this.reference(scenario, [0], 3);
    await this.#maskSequences(plain);
    return plain;
  }

  /** @throws NotServed */
  begin(scenario: Scenario): Promise<Execution> {
    return Execution.begin(this, scenario);
  }

  graderFor(grounds: Grounds): Grader {
    const { recorder, stores, application } = this;
    return new Grader({
      compared: application.requests.compare ?? [],
      hasDatabase: stores.hasDatabase,
      isOfRequest: (fact) =>
        recorder.durableCalls.some((call) => (!call.isOfJob || call.http !== undefined) && isWrittenBy(fact, call)),
      ...grounds,
    });
  }

  async reference(scenario: Scenario, order: readonly number[], times: number): Promise<Reference> {
    const reference = { scenario, order, samples: [] };
    await this.extend(reference, times);
    return reference;
  }

  async extend({ scenario, order, samples }: Reference, times: number): Promise<void> {
    const replaced = samples[0]?.lacksReads ? samples.length : 0;
    if (replaced > 0) await this.#beginReads(scenario);
    const isCostly = scenario.deploy !== undefined && (samples.length > 0 || order.length === 0);
    for (let time = 0; time < Math.max(isCostly ? 1 : times, replaced); time++)
      samples.push(await this.#sample(scenario, order));
    this.masks.learn(samples.map(({ facts, responses }) => [...facts, ...responses]));
    samples.splice(0, replaced);
  }

  async #beginReads(scenario: Scenario): Promise<void> {
    if (!this.sparesReads) return;
    this.sparesReads = false;
    await this.#maskEffectsOfReads(scenario);
    // The reads may excuse the difference, as a new mask would.
    this.masks.version += 1;
  }

  /** The facts under the present masks. */
  linesOf(facts: readonly Fact[]): readonly Line[] {
    return this.masks.linesOf(facts);
  }

  record(event: string, value: object): void {
    const { history, cluster } = this.run;
    history.nodeEvent({
      node: this.requester.servers[0]!.name,
      event,
      value: value as Json,
      honest: true,
      time: cluster.clock.nowNs(),
    });
  }

  leaveOut(what: string, why: string): void {
    if (!this.#told.has(what)) this.record(caseEvents.leftOut, { what, why });
    this.#told.add(what);
  }

  /** The planned cases keep half of the time. A later part is listed, and no earlier finding then counts as fixed. */
  hasTimeToPlan(what: string): boolean {
    if (this.spentShare <= 1 / 2) return true;
    this.leaveOut(what, NO_TIME);
    this.record(caseEvents.partial, { what });
    return false;
  }

  /** A case reads more often than a reference, so the changes that reads make, such as a count of views, are masked. */
  async #maskEffectsOfReads(scenario: Scenario): Promise<void> {
    const execution = await this.begin(scenario);
    const reply = await execution.send(0);
    if (reply.kind !== 'accepted') throw new NotServed(reply);
    await execution.rest([0], true);
    const { use } = reply;
    await this.deferral.finish();
    if (use.operation.becomes !== undefined) await this.requester.untilPromised(use);
    await this.stores.mark();
    this.masks.learn([await execution.observe(), await execution.observe()]);
  }

  /** A stamp from a sequence looks like a counter, until a request on another item comes between. Its gaps mean nothing. */
  async #maskSequences({ scenario, samples }: Reference): Promise<void> {
    const counters = (facts: readonly Fact[]) =>
      facts.filter(({ fields }) => [...fields.keys()].some((path) => path.endsWith(STEP)));
    if (
      scenario.prefix.length === 0 ||
      this.requester.precedesJob(scenario.requests[0]!.operation) ||
      counters(samples[0]!.facts).length === 0
    )
      return;
    const [late, between] = [await this.begin(scenario), await this.begin(scenario)];
    for (const execution of [between, late]) {
      await this.recorder.begin();
      await this.stores.mark();
      if ((await execution.send(0)).kind !== 'accepted') return;
      await execution.rest([0], true);
    }
    const [usual, found] = [counters(samples[0]!.facts), counters(await late.observe())];
    if (usual.length === found.length) this.masks.learn([usual, found]);
  }

  async #sample(scenario: Scenario, order: readonly number[], triesLeft = TRIES): Promise<Sample> {
    await this.processes.revive();
    const beganMs = this.recorder.nowMs;
    const execution = await this.begin(scenario);
    const sentMs = this.recorder.nowMs;
    const traces: (readonly Point[])[] = [];
    let first: Reply | undefined;
    for (const index of order) {
      await this.recorder.begin();
      const reply = await execution.send(index);
      await execution.rest([index], first === undefined);
      traces[index] ??= [...this.recorder.trace];
      const isPromised = first === undefined && reply.kind === 'accepted' && reply.use.operation.becomes !== undefined;
      if (isPromised && scenario.requests.length === 1 && (order.length === 1 || !this.deferral.isActive))
        await this.requester.untilPromised(reply.use);
      if (!scenario.requests[index]!.isRead) first ??= reply;
    }
    const facts = await execution.observe();
    const statuses = [first?.status, ...facts.map(({ fields }) => fields.get(STATUS)?.[0])];
    if (triesLeft > 1 && statuses.some((status) => isServerError({ status: Number(status) })))
      return this.#sample(scenario, order, triesLeft - 1);
    if (scenario.requests.length === 1 && first !== undefined && first.kind !== 'accepted') throw new NotServed(first);
    return {
      facts,
      traces,
      prefixMs: sentMs - beganMs,
      requestsMs: this.recorder.nowMs - sentMs,
      lacksReads: this.sparesReads,
      responses: execution.responses(),
      replies: execution.replies,
    };
  }
}
