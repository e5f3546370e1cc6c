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
import { commonTo, keyOf, type Point } from '../trace/point.ts';
import type { Recorder } from '../trace/recorder.ts';
import type { Operation } from './recorded.ts';
import { Words } from './words.ts';

/** Silence on all links that counts as rest: after an operation without jobs, and while the first use of one is watched for them. */
const QUIET_MS = { withoutJobs: 8, withJobs: 60, atFirst: 400, atFirstWithWorkers: 1_300 };
/** A job that has come in plain runs is waited for at least so long, and so many times longer where it is sure to come. */
const JOBS_WITHIN_MS = 1_000;
const PLAIN_FACTOR = 4;

/** How an operation behaves without a fault. */
export interface Profile {
  readonly reply: Reply;
  readonly calls: readonly Point[];
  readonly tookMs: number;
  /** The durable calls of its jobs. */
  readonly jobs: readonly Point[];
  /** The longest silence before a call of a job, with a margin. */
  readonly quietMs: number;
}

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
  readonly #run: WorkloadRun;
  readonly #application: Application;
  readonly #recorder: Recorder;
  readonly #issued = new Set<string>();
  readonly #times = new Times();
  readonly #profiles = new Map<ItemOperation, Profile>();

  constructor(run: WorkloadRun, application: Application, recorder: Recorder) {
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
    return hasJobs || this.#recorder.periodMs() > 0 || this.#application.services.some(({ role }) => role === 'worker');
  }

  /** The silence in which the first use of an operation is watched for jobs. */
  get listensMs(): number {
    return this.hasBackground
      ? Math.max(QUIET_MS.atFirstWithWorkers, 1.2 * this.#recorder.periodMs())
      : QUIET_MS.atFirst;
  }

  get longestQuietMs(): number {
    return Math.max(0, ...[...this.#profiles.values()].map(({ quietMs }) => quietMs));
  }

  /** The calls that `rest` waits for. */
  get usualCalls(): readonly Point[] {
    return [...this.#profiles.values()].flatMap(({ calls, jobs }) => [
      ...calls.filter(({ isOfJob, isPoll }) => isPoll || !isOfJob),
      ...jobs,
    ]);
  }

  newWords(): Words {
    return new Words(this.#issued, this.#times);
  }

  async send(use: Use, request: 'write' | 'read' | 'count' = 'write', server = 0): Promise<Reply> {
    this.firstSentMs = Math.min(this.firstSentMs, this.#recorder.nowMs);
    const to = this.servers[server % this.servers.length]!;
    const { recorded }: Operation = use.operation;
    if (recorded !== undefined) return { ...(await recorded.send(to, this.timeoutMs)), use };
    return sendSingle(this.#application, this.#run, { use, request, to, withinMs: this.timeoutMs });
  }

  /**
   * Takes a fresh item through these operations.
   * @param shared the first uses of another item, which this one branches off from
   * @throws NotServed
   */
  async prepare(operations: readonly ItemOperation[], words: Words, shared?: readonly Use[]): Promise<readonly Use[]> {
    const uses = [...(shared ?? [])];
    for (const operation of operations.slice(uses.length)) {
      await this.profileOf(operation);
      const reply = await this.#write(operation, words, uses.at(-1), `${shared ? 'other ' : ''}${operation.name}`);
      if (reply.outcome.type !== 'ok') throw new NotServed(reply);
      await this.rest([reply], true);
      if (operation.becomes !== undefined) await this.untilPromised(reply.use);
      uses.push(reply.use);
    }
    return uses;
  }

  /**
   * Waits until the jobs of these requests have made their calls, or the links have been silent for longer than they take.
   * @param isPlain the jobs are sure to come, and a reference without them would mask their effect
   */
  async rest(replies: readonly Reply[], isPlain = false): Promise<void> {
    const recorder = this.#recorder;
    const profileOf = ({ use }: Reply) => this.#profiles.get(use.operation) ?? [];
    const quietMs = Math.max(QUIET_MS.withoutJobs, ...replies.flatMap(profileOf).map((profile) => profile.quietMs));
    const jobs = replies
      .filter(({ kind }) => kind === 'accepted')
      .flatMap(profileOf)
      .flatMap((profile) => profile.jobs);
    if (jobs.length === 0) return recorder.rest(quietMs);
    const countOf = (job: Point, calls: readonly Point[]): number =>
      calls.filter((one) => one.isDurable && keyOf(one) === keyOf(job)).length;
    const areDone = (): boolean => jobs.every((job) => countOf(job, recorder.trace) >= countOf(job, jobs));
    await recorder.until(
      () => areDone() || recorder.quietMs > Math.max(quietMs, JOBS_WITHIN_MS) * (isPlain ? PLAIN_FACTOR : 1),
      this.withinMs,
    );
    await recorder.rest(
      recorder.trace.some(({ isPoll, isBlocking }) => isPoll && !isBlocking) ? QUIET_MS.withJobs : QUIET_MS.withoutJobs,
    );
  }

  /** Reads until the write shows as promised. Resolves with whether the first look was too early. */
  async untilPromised(use: Use): Promise<boolean> {
    let looks = 0;
    const requests = (['read', 'count'] as const).filter((request) => canSend(use, request));
    await this.#recorder.until(async () => {
      looks += 1;
      const shown = requests.map(async (request) => showsPromised(await this.send(use, request), request));
      return (await Promise.all(shown)).every(Boolean);
    }, this.withinMs);
    return looks > 1;
  }

  /** Learnt at the first call, on items of its own. @throws NotServed */
  async profileOf(operation: ItemOperation): Promise<Profile> {
    const profile = this.#profiles.get(operation) ?? (await this.#learn(operation));
    this.#profiles.set(operation, profile);
    return profile;
  }

  async #learn(operation: Operation): Promise<Profile> {
    const recorder = this.#recorder;
    const listensMs = operation.recorded?.listensMs ?? this.listensMs;
    const first = await this.#sample(operation, listensMs);
    const isLate = first.reply.kind === 'accepted' && (await this.untilPromised(first.reply.use));
    const lateMs = isLate ? 1.5 * (recorder.nowMs - first.respondedMs) : 0;
    const isJob = ({ isOfJob, isDurable }: Point): boolean => isOfJob && isDurable;
    if (!isLate && !first.calls.some(isJob))
      return {
        ...first,
        jobs: [],
        quietMs: this.hasBackground && !operation.recorded ? QUIET_MS.withJobs : QUIET_MS.withoutJobs,
      };

    const second = await this.#sample(operation, Math.max(listensMs, lateMs));
    const jobs = commonTo([first.calls, second.calls].slice(isLate ? 1 : 0)).filter(isJob);
    // One poll may fetch several jobs, so only their other calls can be counted.
    const counted = jobs.filter(({ isPoll }) => !isPoll);
    const gapsMs = [first, second].flatMap(({ calls, respondedMs }) =>
      calls.map(({ endNs }, at) => endNs! / 1e6 - Math.max(respondedMs, (calls[at - 1]?.endNs ?? 0) / 1e6)),
    );
    // A worker that a blocking call has woken does not wait for its next poll.
    const periodMs = second.calls.some(({ isBlocking }) => isBlocking) ? 0 : recorder.periodMs(second.calls);
    return {
      ...second,
      jobs: counted.length > 0 ? counted : jobs,
      quietMs: Math.max(lateMs, 1.5 * Math.max(periodMs, ...gapsMs) + QUIET_MS.withJobs),
    };
  }

  async #sample(operation: Operation, listensMs: number) {
    const recorder = this.#recorder;
    const words = this.newWords();
    const uses = await this.prepare(ancestorsOf(this.#application, operation), words);
    await operation.recorded?.rewind();
    const sentMs = recorder.nowMs;
    const reply = await this.#write(operation, words, uses.at(-1));
    if (reply.kind !== 'accepted' && reply.kind !== 'refused') throw new NotServed(reply);
    const respondedMs = recorder.nowMs;
    await recorder.rest(listensMs);
    return { reply, calls: [...recorder.trace], tookMs: respondedMs - sentMs, respondedMs };
  }

  async #write(operation: ItemOperation, words: Words, after: Use | undefined, label = operation.name): Promise<Reply> {
    const key = words.key(label);
    await this.#recorder.begin();
    const reply = await this.send(useOf(operation, key, words.value(key, label), after));
    this.#recorder.afterResponse();
    return reply;
  }
}
