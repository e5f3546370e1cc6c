import type { Reply, Use } from '@qflow/systems';
import { keyOf } from '../trace/point.ts';
import { IDLE_MS, type Recorder } from '../trace/recorder.ts';
import { type Deferral, type Gate, gatesOf } from './deferral.ts';
import type { Learnt } from './learnt.ts';
import { causedIn, isJob, type Observation, type Profile, profileWithJobs, QUIET_MS } from './profile.ts';
import { learnQuickJobs } from './quick-jobs.ts';
import type { Operation } from './recorded.ts';

/** The members of `Requester` that learning needs. */
interface Sender {
  readonly listensMs: number;
  fresh(operation: Operation): Promise<() => Promise<Reply>>;
  listen(listensMs: number): Promise<void>;
  untilPromised(use: Use): Promise<boolean>;
  profileOf(operation: Operation): Promise<Profile>;
}

const LATE_TICK_MS = 250;

export const isServed = ({ reply: { kind } }: Observation): boolean => kind === 'accepted' || kind === 'refused';

/** Learns the calls and the jobs of an operation, on items of its own. */
export class Profiler {
  /** Of each operation that works only while the job of the one before it waits, as a cancellation does. */
  readonly gates = new Map<string, Gate>();
  readonly #sender: Sender;
  readonly #recorder: Recorder;
  readonly #deferral: Deferral;
  readonly #learnt: Learnt;

  constructor(sender: Sender, recorder: Recorder, deferral: Deferral, learnt: Learnt) {
    this.#learnt = learnt;
    this.#sender = sender;
    this.#recorder = recorder;
    this.#deferral = deferral;
  }

  async learn(operation: Operation, parent: Operation | undefined): Promise<Profile> {
    const recorder = this.#recorder;
    const listensMs = operation.recorded?.listensMs ?? this.#sender.listensMs;
    const { size } = recorder.background.shared.keys;
    const first = await this.#observeFirst(operation, parent, listensMs);
    const firstEndMs = recorder.nowMs;
    if (recorder.background.shared.keys.size > size) return this.learn(operation, parent);
    const isLate = first.reply.kind === 'accepted' && (await this.#sender.untilPromised(first.reply.use));
    const lateMs = isLate ? 1.5 * (recorder.nowMs - first.respondedMs) : 0;
    if (!isServed(first) || (!isLate && !first.calls.some(isJob))) {
      const isWatched = !operation.recorded && recorder.background.mayLeaveWork(first.calls);
      if (!operation.recorded && !isWatched && first.reply.kind === 'accepted')
        this.#learnt.withoutJobsMs.set(operation.name, listensMs);
      return { ...first, callsOfJobs: [], jobs: [], quietMs: isWatched ? QUIET_MS.withJobs : QUIET_MS.withoutJobs };
    }
    if (!this.gates.has(operation.name))
      await learnQuickJobs(recorder, this.#deferral, profileWithJobs([first], lateMs, recorder.background), () =>
        this.#sender.fresh(operation),
      );
    const second = await this.#observe(operation, Math.max(listensMs, lateMs));
    const profile = profileWithJobs(isLate ? [second] : [first, second], lateMs, recorder.background);
    const roundMs = Math.min(recorder.nowMs - firstEndMs, IDLE_MS.withoutPolls);
    return (await this.#findsTimerIn(profile, roundMs, listensMs)) ? this.learn(operation, parent) : profile;
  }

  /**
   * A timer that the first listening has missed, such as a worker's heartbeat, may follow both uses and pass for their job.
   * It then comes a third time, one round later and without a request.
   */
  async #findsTimerIn({ jobs }: Profile, roundMs: number, silentMs: number): Promise<boolean> {
    const recorder = this.#recorder;
    const keys = jobs.filter(({ isPoll, cause }) => !isPoll && cause === undefined).map(keyOf);
    if (keys.length === 0 || this.#deferral.isActive) return false;
    const { length } = recorder.timers;
    await recorder.begin();
    const comesAgain = () => recorder.trace.some((call) => keys.includes(keyOf(call)));
    if (!(await recorder.until(comesAgain, roundMs - silentMs + LATE_TICK_MS))) return false;
    await recorder.listenWhileIdle(IDLE_MS.least + roundMs);
    return recorder.timers.length > length;
  }

  /** An operation that does nothing after the job of the one before it is tried again, while that job waits. */
  async #observeFirst(operation: Operation, parent: Operation | undefined, listensMs: number): Promise<Observation> {
    const works = ({ reply, calls }: Observation): boolean =>
      reply.kind === 'accepted' && calls.some(({ isDurable }) => isDurable);
    const usual = await this.#observe(operation, listensMs);
    if (works(usual) || parent === undefined || this.gates.has(operation.name)) return usual;
    for (const gate of gatesOf(await this.#sender.profileOf(parent))) {
      this.gates.set(operation.name, gate);
      const early = await this.#observe(operation, listensMs);
      if (works(early) && this.#deferral.isActive) return early;
    }
    this.gates.delete(operation.name);
    return usual;
  }

  async #observe(operation: Operation, listensMs: number): Promise<Observation> {
    const recorder = this.#recorder;
    const send = await this.#sender.fresh(operation);
    const sentMs = recorder.nowMs;
    const reply = await send();
    const respondedMs = recorder.nowMs;
    const isKnown = listensMs <= (this.#learnt.withoutJobsMs.get(operation.name) ?? 0);
    if (isKnown) await recorder.rest(QUIET_MS.withJobs);
    if (reply.kind !== 'accepted' || operation.recorded?.listensMs !== undefined)
      await recorder.rest(Math.min(listensMs, QUIET_MS.atFirst));
    else if (!isKnown || recorder.background.mayLeaveWork(recorder.trace)) await this.#sender.listen(listensMs);
    // An unacknowledged message explains any silence.
    const calls = recorder.trace.some(({ isBlocking }) => isBlocking)
      ? [...recorder.trace]
      : causedIn(recorder.trace, respondedMs, listensMs + QUIET_MS.withJobs);
    return { reply, calls, tookMs: respondedMs - sentMs, respondedMs };
  }
}
