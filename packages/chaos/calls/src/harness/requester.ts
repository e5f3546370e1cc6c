import { type ClusterNode, serversOf, type WorkloadRun } from '@qflow/core';
import {
  type Application,
  canSend,
  type ItemOperation,
  operationNamed,
  type Reply,
  sendSingle,
  showsPromised,
  type Use,
  useOf,
  WITHIN_MS,
} from '@qflow/systems';
import { Times } from '../effects/generated.ts';
import { brief, countOf, isSame, type Point } from '../trace/point.ts';
import type { Recorder } from '../trace/recorder.ts';
import { sees, type Timer } from '../trace/timers.ts';
import type { Deferral, Gate } from './deferral.ts';
import { ForeignReads } from './foreign-reads.ts';
import type { Learnt } from './learnt.ts';
import { type Profile, QUIET_MS } from './profile.ts';
import { isServed, Profiler } from './profiler.ts';
import type { Operation } from './recorded.ts';
import { Words } from './words.ts';

/** A job that has come in plain runs is waited for at least so long, and so many times longer where it is sure to come. */
const JOBS_WITHIN_MS = 1_000;
const PLAIN_FACTOR = 4;

/** A request without a fault was not acknowledged. */
export class NotServed extends Error {
  override readonly name = 'NotServed';
  readonly reply: Reply;

  constructor(reply: Reply) {
    super(`without a fault, ${reply.use.operation.name} was not acknowledged: ${exchangeOf(reply)}`);
    this.reply = reply;
  }
}

export const exchangeOf = ({ outcome: { exchange } }: Reply): string => `${exchange?.request} → ${exchange?.response}`;

export const isServerError = ({ status }: Pick<Reply, 'status'>): boolean => status === 0 || status >= 500;

export const ancestorsOf = (application: Application, { chain }: ItemOperation): readonly ItemOperation[] =>
  chain.slice(0, -1).map((name) => operationNamed(application, name)!);

/** Sends one request at a time, and knows when the work that it caused has ended. */
export class Requester {
  /** The first two, since a race has two requests. */
  readonly servers: readonly ClusterNode[];
  /** The time that the application may take to put something right. */
  readonly withinMs: number;
  firstSentMs = Number.POSITIVE_INFINITY;
  readonly foreignReads = new ForeignReads();
  /** By their first call: the timers whose next tick finishes a request, although no call shows that. */
  readonly #awaitedTimers = new Map<Point, Timer>();
  readonly #deferral: Deferral;
  readonly #run: WorkloadRun;
  readonly #application: Application;
  readonly #recorder: Recorder;
  readonly #issued = new Set<string>();
  readonly #times = new Times();
  readonly #profiles = new Map<ItemOperation, Profile>();
  readonly #profiler: Profiler;
  /** Deliveries that a consumer has never acknowledged. */
  #abandoned = 0;

  constructor(run: WorkloadRun, application: Application, recorder: Recorder, deferral: Deferral, learnt: Learnt) {
    this.#deferral = deferral;
    this.#profiler = new Profiler(this, recorder, deferral, learnt);
    this.servers = serversOf(run.cluster).slice(0, 2);
    this.withinMs = application.requests.promises?.within ?? WITHIN_MS;
    this.#run = run;
    this.#application = application;
    this.#recorder = recorder;
  }

  /** Longer than under load, so that a missing response is a hang and not a busy machine. */
  get timeoutMs(): number {
    return Math.max(WITHIN_MS, 2 * this.#run.timeoutMs);
  }

  /** Whether anything works while no request runs. */
  get hasBackground(): boolean {
    const hasJobs = [...this.#profiles.values()].some(({ jobs }) => jobs.length > 0);
    return (
      hasJobs ||
      this.#recorder.background.periodMs() > 0 ||
      this.#application.services.some(({ role }) => role === 'worker')
    );
  }

  /** The silence in which the first use of an operation is watched for jobs. */
  get listensMs(): number {
    return this.hasBackground ? QUIET_MS.atFirstWithWorkers : QUIET_MS.atFirst;
  }

  get longestQuietMs(): number {
    return Math.max(0, ...[...this.#profiles.values()].map(({ quietMs }) => quietMs));
  }

  /** The calls that `rest` waits for. */
  get usualCalls(): readonly Point[] {
    return [...this.#profiles.values()].flatMap(({ calls, callsOfJobs }) => [
      ...calls.filter(({ isOfJob, isPoll }) => isPoll || !isOfJob),
      ...callsOfJobs,
    ]);
  }

  precedesJob({ name }: ItemOperation): boolean {
    return this.#profiler.gates.has(name);
  }

  /** @param poll the call with which the timer finds the work of this operation */
  async awaitTimer(operation: Operation, timer: Timer, poll: Point): Promise<void> {
    const profile = await this.profileOf(operation);
    this.#awaitedTimers.set(timer.calls[0]!, timer);
    if (profile.jobs.length === 0) this.#profiles.set(operation, { ...profile, poll });
  }

  /** A timer that was found late may give an operation a job. */
  forgetProfiles(): void {
    this.#profiles.clear();
  }

  newWords(): Words {
    return new Words(this.#issued, this.#times);
  }

  async send(use: Use, request: 'write' | 'read' | 'count' = 'write', server = 0): Promise<Reply> {
    this.firstSentMs = Math.min(this.firstSentMs, this.#recorder.nowMs);
    const to = this.servers[server % this.servers.length]!;
    const { recorded }: Operation = use.operation;
    const sent = this.#recorder.during(async () =>
      recorded === undefined
        ? sendSingle(this.#application, this.#run, { use, request, to, withinMs: this.timeoutMs })
        : { ...(await recorded.send(to, this.timeoutMs)), use },
    );
    const reply = await this.#deferral.guard(sent);
    if (request === 'read') this.foreignReads.note(reply);
    return reply;
  }

  /**
   * Takes a fresh item through these operations.
   * @param shared the first uses of another item, which this one branches off from
   * @param next the operation that will follow. The job of the last one waits where that needs it
   * @throws NotServed
   */
  async prepare(
    operations: readonly ItemOperation[],
    words: Words,
    shared?: readonly Use[],
    next?: ItemOperation,
  ): Promise<readonly Use[]> {
    const uses = [...(shared ?? [])];
    for (const operation of operations) await this.profileOf(operation);
    await this.#deferral.finish();
    for (const operation of operations.slice(uses.length)) {
      const follower = operations[uses.length + 1] ?? next;
      const gate = follower?.chain.at(-2) === operation.name ? this.#profiler.gates.get(follower.name) : undefined;
      const reply = await this.#write(
        operation,
        words,
        uses.at(-1),
        `${shared ? 'other ' : ''}${operation.name}`,
        gate,
      );
      if (reply.outcome.type !== 'ok') throw new NotServed(reply);
      uses.push(reply.use);
      if (gate !== undefined) continue;
      await this.#deferral.finish();
      await this.rest([reply], true);
      if (operation.becomes !== undefined) await this.untilPromised(reply.use);
    }
    return uses;
  }

  /** Whether the jobs of these requests have made their calls in this trace. A request may make a call of the same shape itself. */
  areJobsDone(replies: readonly Reply[], trace = this.#recorder.trace): boolean {
    const profiles = this.#profilesOf(replies.filter(({ kind }) => kind === 'accepted'));
    const made = trace.filter(({ isDurable }) => isDurable);
    const due = profiles.flatMap(({ calls, jobs }) => [
      ...calls.filter((call) => call.isDurable && !call.isOfJob && !jobs.some((job) => isSame(job, call))),
      ...jobs,
    ]);
    return profiles.every(({ jobs }) => jobs.every((job) => countOf(job, made) >= countOf(job, due)));
  }

  /**
   * Waits until the jobs of these requests have made their calls, or the links have been silent for longer than they take.
   * @param isPlain the jobs are sure to come, and a reference without them would mask their effect
   */
  async rest(replies: readonly Reply[], isPlain = false): Promise<void> {
    const recorder = this.#recorder;
    await this.#untilJobsEnd(replies, isPlain);
    for (const timer of this.#deferral.isActive ? [] : this.#awaitedTimers.values()) {
      const last = recorder.trace.findLast((call) => call.isDurable && timer.calls.some((poll) => sees(poll, call)));
      if (last !== undefined) await recorder.untilTick(timer, last.endNs! / 1e6);
    }
  }

  async #untilJobsEnd(replies: readonly Reply[], isPlain: boolean): Promise<void> {
    const recorder = this.#recorder;
    const quietMs = Math.max(QUIET_MS.withoutJobs, ...this.#profilesOf(replies).map((profile) => profile.quietMs));
    const job = this.#profilesOf(replies.filter(({ kind }) => kind === 'accepted'))
      .flatMap(({ jobs }) => jobs)
      .at(-1);
    if (job === undefined) return recorder.rest(quietMs).then(() => this.#untilAcknowledged());
    await recorder.until(
      () =>
        this.areJobsDone(replies) ||
        recorder.quietMs > Math.max(quietMs, JOBS_WITHIN_MS) * (isPlain ? PLAIN_FACTOR : 1),
      this.withinMs,
      `a job's "${brief(job)}", as after each such request; a shorter delay makes the test faster`,
    );
    await this.#untilAcknowledged();
    await recorder.rest(
      recorder.trace.some(({ isPoll, isBlocking }) => isPoll && !isBlocking) ? QUIET_MS.withJobs : QUIET_MS.withoutJobs,
    );
  }

  /** Waits for jobs that are not known yet: for silence, and for a tick of each timer that looks where this trace has written. */
  async listen(listensMs = this.listensMs): Promise<void> {
    const recorder = this.#recorder;
    const polls = this.#deferral.isActive ? [] : recorder.timers.flatMap(({ calls }) => calls);
    const isDue = (poll: Point): boolean =>
      recorder.trace.some(
        (call) => call.isDurable && sees(poll, call) && recorder.background.lastMsOf(poll) < call.startNs / 1e6,
      );
    await recorder.rest(listensMs);
    await this.#untilAcknowledged();
    const due = polls.filter(isDue);
    if (due.length === 0) return;
    await recorder.until(
      () => !due.some(isDue),
      2 * recorder.background.periodMs(due),
      `the timer of "${brief(due[0]!)}"`,
    );
    recorder.touch();
    await recorder.rest(listensMs);
  }

  /** Reads until the write shows as promised. Resolves with whether the first look was too early. */
  async untilPromised(use: Use): Promise<boolean> {
    let looks = 0;
    await this.#deferral.finish();
    const requests = (['read', 'count'] as const).filter((request) => canSend(use, request));
    await this.#recorder.until(
      async () => {
        looks += 1;
        const shown = requests.map(async (request) => showsPromised(await this.send(use, request), request));
        return (await Promise.all(shown)).every(Boolean);
      },
      this.withinMs,
      `the read to show ${use.operation.name}`,
    );
    return looks > 1;
  }

  /** Learnt at the first call, on items of its own. @throws NotServed */
  async profileOf(operation: Operation): Promise<Profile> {
    const { original } = operation;
    const profile =
      this.#profiles.get(operation) ??
      (await (original
        ? this.profileOf(original)
        : this.#profiler.learn(operation, ancestorsOf(this.#application, operation).at(-1))));
    if (!isServed(profile)) throw new NotServed(profile.reply);
    this.#profiles.set(operation, profile);
    return profile;
  }

  #profilesOf(replies: readonly Reply[]): readonly Profile[] {
    return replies.flatMap(({ use }) => this.#profiles.get(use.operation) ?? []);
  }

  async #untilAcknowledged(): Promise<void> {
    const recorder = this.#recorder;
    const count = (): number => recorder.reading.unacknowledged ?? 0;
    if (this.#deferral.isActive) return;
    if (count() > this.#abandoned)
      await recorder.until(() => count() <= this.#abandoned, this.withinMs, 'a consumer to acknowledge its message');
    this.#abandoned = count();
  }

  /** Makes an item, and gives the function that sends the operation for it. */
  async fresh(operation: Operation): Promise<() => Promise<Reply>> {
    const words = this.newWords();
    const uses = await this.prepare(ancestorsOf(this.#application, operation), words, undefined, operation);
    await operation.recorded?.rewind();
    await this.#recorder.begin();
    return () => this.send(newUse(operation, words, uses.at(-1), operation.name));
  }

  async #write(
    operation: ItemOperation,
    words: Words,
    after: Use | undefined,
    label: string,
    gate?: Gate,
  ): Promise<Reply> {
    const send = () => this.send(newUse(operation, words, after, label));
    await this.#recorder.begin();
    return gate === undefined ? send() : this.#deferral.send(gate, await this.profileOf(operation), send);
  }
}

function newUse(operation: ItemOperation, words: Words, after: Use | undefined, label: string): Use {
  const key = words.key(label);
  return useOf(operation, key, words.value(key, label), after);
}
