import { type ClusterNode, serversOf, type WorkloadRun } from '@qflow/core';
import { type Application, WITHIN_MS } from '@qflow/systems';
import { Times } from '../effects/generated.ts';
import { brief, type Call, countOf, isSame } from '../trace/call.ts';
import type { Recorder } from '../trace/recorder.ts';
import { sees, type Timer } from '../trace/timers.ts';
import { WAITS } from '../trace/waits.ts';
import type { Deferral, Gate } from './deferral.ts';
import { type Entry, isRecordedWrite, NotServed, type Reply } from './entry.ts';
import { ForeignReads } from './foreign-reads.ts';
import type { Learnt } from './learnt.ts';
import { type Profile, profileWithoutJobs } from './profile.ts';
import { isServed, Profiler } from './profiler.ts';
import { Words } from './words.ts';

const originalOf = (entry: Entry): Entry => entry.original ?? entry;

/** Invokes entries, and knows when the work that they have caused has ended. */
export class Requester {
  /** The first two, since a race has two requests. */
  readonly servers: readonly ClusterNode[];
  /** The time that the application may take to put something right. */
  readonly withinMs: number;
  firstSentMs = Number.POSITIVE_INFINITY;
  readonly foreignReads = new ForeignReads();
  /** By their first call: the timers whose next tick finishes a request, although no call shows that. */
  readonly #awaitedTimers = new Map<Call, Timer>();
  readonly #deferral: Deferral;
  readonly #run: WorkloadRun;
  readonly #application: Application;
  readonly #recorder: Recorder;
  readonly #issued = new Set<string>();
  readonly #times = new Times();
  readonly #profiles = new Map<Entry, Profile>();
  readonly #firstReplies = new WeakMap<Entry, Reply>();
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

  /** Whether no call has come between requests so far. */
  get isSilent(): boolean {
    return !this.hasBackground && this.#recorder.background.strays.length === 0;
  }

  /** The silence in which the first use of an entry is watched for jobs. */
  get listensMs(): number {
    return this.hasBackground ? WAITS.firstJob.withWorkersMs : WAITS.firstJob.ms;
  }

  get longestQuietMs(): number {
    return Math.max(0, ...[...this.#profiles.values()].map(({ quietMs }) => quietMs));
  }

  /** The calls that `rest` waits for. */
  get usualCalls(): readonly Call[] {
    return [...this.#profiles.values()].flatMap(({ calls, callsOfJobs }) => [
      ...calls.filter(({ isOfJob, isPoll }) => isPoll || !isOfJob),
      ...callsOfJobs,
    ]);
  }

  /** Of an entry that works only while the job of its parent waits: the way to put that job off. */
  gateBefore(entry: Entry): Gate | undefined {
    return this.#profiler.gates.get(originalOf(entry));
  }

  /** @param poll the call with which the timer finds the work of this entry */
  async awaitTimer(entry: Entry, timer: Timer, poll: Call): Promise<void> {
    const profile = await this.profileOf(entry);
    this.#awaitedTimers.set(timer.calls[0], timer);
    if (profile.jobs.length === 0) this.#profiles.set(originalOf(entry), { ...profile, poll });
  }

  /** A timer that was found late may give an entry a job. */
  forgetProfiles(): void {
    this.#profiles.clear();
  }

  newWords(): Words {
    return new Words(this.#issued, this.#times);
  }

  /** Every invocation passes here, so that its calls count as its own. */
  async send<Result extends object>(invoke: () => Promise<Result>, hasFailed = (_: Result) => false): Promise<Result> {
    this.firstSentMs = Math.min(this.firstSentMs, this.#recorder.nowMs);
    const result = await this.#deferral.guard(this.#recorder.during(invoke));
    await this.#recorder.endTransactions(hasFailed(result));
    return result;
  }

  /** Whether the jobs of these requests have made their calls in this trace. A request may make a call of the same shape itself. */
  areJobsDone(replies: readonly Reply[], trace = this.#recorder.trace): boolean {
    const profiles = this.#profilesOf(replies.filter(({ outcome }) => outcome === 'accepted'));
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
    const quietMs = Math.max(WAITS.silence.ms, ...this.#profilesOf(replies).map((profile) => profile.quietMs));
    const job = this.#profilesOf(replies.filter(({ outcome }) => outcome === 'accepted'))
      .flatMap(({ jobs }) => jobs)
      .at(-1);
    if (job === undefined) return recorder.rest(quietMs).then(() => this.#untilAcknowledged());
    await recorder.until(
      'job',
      () =>
        this.areJobsDone(replies) ||
        recorder.quietMs > Math.max(1, quietMs / WAITS.job.ms) * WAITS.job[isPlain ? 'whenSureMs' : 'ms'],
      this.withinMs,
      `a job's "${brief(job)}", as after each such request; a shorter delay makes the test faster`,
    );
    await this.#untilAcknowledged();
    await recorder.rest(
      recorder.trace.some(({ isPoll, isBlocking }) => isPoll && !isBlocking)
        ? WAITS.silence.withJobsMs
        : WAITS.silence.ms,
    );
  }

  /** Waits for jobs that are not known yet: for silence, and for a tick of each timer that looks where this trace has written. */
  async listen(listensMs = this.listensMs): Promise<void> {
    const recorder = this.#recorder;
    const polls = this.#deferral.isActive ? [] : recorder.timers.flatMap(({ calls }) => calls);
    const isDue = (poll: Call): boolean =>
      recorder.trace.some(
        (call) => call.isDurable && sees(poll, call) && recorder.background.lastMsOf(poll) < call.startNs / 1e6,
      );
    await recorder.rest(listensMs, 'firstJob');
    await this.#untilAcknowledged();
    const due = polls.filter(isDue);
    if (due.length === 0) return;
    await recorder.until(
      'tick',
      () => !due.some(isDue),
      2 * recorder.background.periodMs(due),
      `the timer of "${brief(due[0]!)}"`,
    );
    recorder.touch();
    await recorder.rest(listensMs, 'firstJob');
  }

  /** Learnt at the first call, in states of its own, unless a replay has shown it. @throws NotServed */
  async profileOf(entry: Entry): Promise<Profile> {
    const original = originalOf(entry);
    const profile = this.#profiles.get(original) ?? (await this.#learn(original));
    this.#profiles.set(original, profile);
    return profile;
  }

  /** The reply to the use from which a written operation has its profile. @throws NotServed */
  async firstReplyTo(entry: Entry): Promise<Reply> {
    await this.profileOf(entry);
    return this.#firstReplies.get(originalOf(entry))!;
  }

  async #learn(entry: Entry): Promise<Profile> {
    if (isRecordedWrite(entry) && entry.replay !== undefined) return profileWithoutJobs(entry.replay);
    const profile = await this.#profiler.learn(entry);
    if (!isServed(profile)) throw new NotServed(profile.reply);
    this.#firstReplies.set(entry, profile.reply);
    return profile;
  }

  #profilesOf(replies: readonly Reply[]): readonly Profile[] {
    return replies.flatMap(({ entry }) => this.#profiles.get(originalOf(entry)) ?? []);
  }

  async #untilAcknowledged(): Promise<void> {
    const recorder = this.#recorder;
    const count = (): number => recorder.reading.unacknowledged ?? 0;
    if (this.#deferral.isActive) return;
    if (count() > this.#abandoned)
      await recorder.until(
        'consumer',
        () => count() <= this.#abandoned,
        this.withinMs,
        'a consumer to acknowledge its message',
      );
    this.#abandoned = count();
  }

  /** Restores the state before an entry, and gives the function that invokes it there. No store is read. */
  async fresh(entry: Entry): Promise<() => Promise<Reply>> {
    await this.#deferral.finish();
    const state = await entry.origin.restore([entry]);
    await this.#recorder.begin();
    return () => this.send(() => entry.invoke(state, 0));
  }
}
