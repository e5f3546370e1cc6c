import { keyOf } from '../trace/call.ts';
import type { Recorder } from '../trace/recorder.ts';
import { WAITS } from '../trace/waits.ts';
import { type Deferral, type Gate, gatesOf } from './deferral.ts';
import { type Entry, isRecordedWrite, type Reply } from './entry.ts';
import type { Learnt } from './learnt.ts';
import { causedIn, isJob, type Profile, profileWithJobs, profileWithoutJobs, type TimedReply } from './profile.ts';
import { learnQuickJobs } from './quick-jobs.ts';

/** The members of `Requester` that learning needs. */
interface Sender {
  readonly listensMs: number;
  fresh(entry: Entry): Promise<() => Promise<Reply>>;
  listen(listensMs: number): Promise<void>;
  profileOf(entry: Entry): Promise<Profile>;
}

export const isServed = ({ reply }: TimedReply): boolean => reply.outcome !== 'unknown';

/** Learns the calls and the jobs of an entry, in states of its own. */
export class Profiler {
  /** Of each entry that works only while the job of the one before it waits, as a cancellation does. */
  readonly gates = new Map<Entry, Gate>();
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

  async learn(entry: Entry): Promise<Profile & TimedReply> {
    const recorder = this.#recorder;
    const recorded = isRecordedWrite(entry) ? entry : undefined;
    const usualMs = recorded?.hasJobs === false ? WAITS.firstJob.whereNoneWasSeenMs : this.#sender.listensMs;
    const listensMs = Math.max(usualMs, 1.5 * (recorded?.silentMs ?? 0));
    const { size } = recorder.background.shared.keys;
    const first = await this.#observeFirst(entry, listensMs);
    const firstEndMs = recorder.nowMs;
    if (recorder.background.shared.keys.size > size) return this.learn(entry);
    const isLate = first.reply.outcome === 'accepted' && (await first.reply.untilShown?.());
    const lateMs = isLate ? 1.5 * (recorder.nowMs - first.respondedMs) : 0;
    if (!isServed(first) || (!isLate && !first.calls.some(isJob))) {
      const isWatched = recorded === undefined && recorder.background.mayLeaveWork(first.calls);
      if (entry.kind === 'operation' && !isWatched && first.reply.outcome === 'accepted')
        this.#learnt.withoutJobsMs.set(entry.name, listensMs);
      return { ...first, ...profileWithoutJobs(first, isWatched ? WAITS.silence.withJobsMs : undefined) };
    }
    if (!this.gates.has(entry))
      await learnQuickJobs(recorder, this.#deferral, profileWithJobs([first], lateMs, recorder.background), () =>
        this.#sender.fresh(entry),
      );
    const second = await this.#observe(entry, Math.max(listensMs, lateMs));
    const profile = profileWithJobs(isLate ? [second] : [first, second], lateMs, recorder.background);
    const roundMs = Math.min(recorder.nowMs - firstEndMs, WAITS.idle.slowTimerMs);
    return (await this.#findsTimerIn(profile, roundMs, listensMs)) ? this.learn(entry) : profile;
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
    if (!(await recorder.until('tick', comesAgain, roundMs - silentMs + WAITS.tick.whenSuspectedMs))) return false;
    await recorder.listenWhileIdle(WAITS.idle.ms + roundMs);
    return recorder.timers.length > length;
  }

  /** An entry that does nothing after the job of the one before it is tried again, while that job waits. */
  async #observeFirst(entry: Entry, listensMs: number): Promise<TimedReply> {
    const works = ({ reply, calls }: TimedReply): boolean =>
      reply.outcome === 'accepted' && calls.some(({ isDurable }) => isDurable);
    const parent = entry.kind === 'operation' ? entry.parent : undefined;
    const usual = await this.#observe(entry, listensMs);
    if (works(usual) || parent === undefined || this.gates.has(entry)) return usual;
    for (const gate of gatesOf(await this.#sender.profileOf(parent))) {
      this.gates.set(entry, gate);
      const early = await this.#observe(entry, listensMs);
      if (works(early) && this.#deferral.isActive) return early;
    }
    this.gates.delete(entry);
    return usual;
  }

  async #observe(entry: Entry, listensMs: number): Promise<TimedReply> {
    const recorder = this.#recorder;
    const send = await this.#sender.fresh(entry);
    const sentMs = recorder.nowMs;
    const reply = await send();
    const respondedMs = recorder.nowMs;
    const isKnown = listensMs <= (this.#learnt.withoutJobsMs.get(entry.name) ?? 0);
    if (isKnown) await recorder.rest(WAITS.silence.withJobsMs);
    if (reply.outcome !== 'accepted' || (isRecordedWrite(entry) && !entry.hasJobs))
      await recorder.rest(Math.min(listensMs, WAITS.firstJob.ms), 'firstJob');
    else if (!isKnown || recorder.background.mayLeaveWork(recorder.trace)) await this.#sender.listen(listensMs);
    // An unacknowledged message explains any silence.
    const calls = recorder.trace.some(({ isBlocking }) => isBlocking)
      ? [...recorder.trace]
      : causedIn(recorder.trace, respondedMs, listensMs + WAITS.silence.withJobsMs);
    return { reply, calls, tookMs: respondedMs - sentMs, respondedMs };
  }
}
