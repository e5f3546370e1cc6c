import type { TracedCall } from '@qflow/core';
import { isError } from '../../instruments/effects/status.ts';
import type { Entry, Reply, State } from '../../instruments/harness/entry.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import type { Context } from '../attempts/context.ts';
import { isDeadlocked, type PoolUse } from './pool.ts';

/** `most` stays below the 100 connections of a default PostgreSQL, for a server without a pool. */
export const REQUESTS = { spare: 4, usual: 32, most: 64 };

/** Many requests of one entry at once, all to one server. */
export class Burst {
  /** In the order of their arrival. */
  readonly replies: Reply[] = [];
  /** The connections on which its requests were held. */
  pool: readonly number[] = [];
  readonly states: State[] = [];
  readonly #context: Context;
  readonly #entry: Entry;
  readonly #use: PoolUse;
  readonly #requests: Promise<unknown>[] = [];

  constructor(context: Context, entry: Entry, use: PoolUse) {
    this.#context = context;
    this.#entry = entry;
    this.#use = use;
  }

  get #unanswered(): number {
    return this.#requests.length - this.replies.length;
  }

  /**
   * Sends requests until more wait than are held, so that a leak for each waiting one would empty the pool.
   * @param timeoutMsOf the time that a pool of this size gets to turn the waiting requests away
   * @returns whether some still wait
   */
  async hold(timeoutMsOf: (size: number) => number): Promise<boolean> {
    const { recorder, requester } = this.#context;
    const { point } = this.#use;
    const { tookMs, jobs } = await requester.profileOf(this.#entry);
    const least = jobs.length > 0 ? 0 : Math.min(REQUESTS.usual, WAITS.hold.mostMs / tookMs);
    await this.#prepare();
    let changedMs = recorder.nowMs;
    const isOver = (): boolean => {
      const held = recorder.reading.open.filter(({ to, shape }) => to === point.to && shape === point.shape);
      const pool = [...new Set(held.map(({ connection }) => connection))];
      const isConnecting = recorder.pending.some(
        (call) => call.kind === 'housekeeping' && !pool.includes(call.connection),
      );
      if (pool.length > this.pool.length || isConnecting) changedMs = recorder.nowMs;
      if (pool.length > this.pool.length) this.pool = pool;
      this.#sendUpTo(Math.min(REQUESTS.most, Math.max(least, 2 * pool.length + REQUESTS.spare)));
      const dueMs = Math.max(WAITS.burst.fullMs + 2 * tookMs, timeoutMsOf(pool.length));
      return this.#unanswered <= held.length || (pool.length > 0 && recorder.nowMs - changedMs > dueMs);
    };
    await recorder.until('burst', isOver, requester.timeoutMs - WAITS.hold.mostMs);
    return this.#unanswered > this.pool.length;
  }

  /** Waits for all requests and their work, and resolves with whether they have deadlocked the pool. */
  async release(): Promise<boolean> {
    const { recorder, requester } = this.#context;
    const { tookMs, quietMs } = await requester.profileOf(this.#entry);
    const early = this.replies.length;
    const releasedMs = recorder.nowMs;
    // A wait for a lock counts as silence here, unlike in the recorder.
    const silentMs = () => recorder.nowMs - Math.max(releasedMs, (recorder.trace.at(-1)?.endNs ?? 0) / 1e6);
    /** The calls that were waiting when the pool seemed to be stuck. */
    let waiting: readonly TracedCall[] | undefined;
    const areAnswered = (): boolean => {
      if (this.#unanswered === 0) return true;
      const isSilent = silentMs() > WAITS.burst.deadlockMs + 2 * tookMs;
      if (isSilent && isDeadlocked(this.#use, this.pool, recorder.trace, recorder.pending))
        waiting = [...recorder.pending];
      return false;
    };
    await recorder.tap.release('deliver');
    await recorder.until('burst', areAnswered, requester.timeoutMs, 'the responses to a burst');
    await Promise.all(this.#requests);
    // A slow server goes on with requests whose clients have given up.
    const hasBacklog = this.replies.some(({ meaning }) => meaning === 'timeout');
    const restMs = quietMs + (hasBacklog ? WAITS.hold.mostMs + 2 * tookMs : 0);
    await recorder.until('burst', () => silentMs() > restMs, WAITS.recovery.ms, 'the work of a burst');
    // Statements that deadlock in the database have waited for each other, and not for the pool.
    const wasStuck = waiting?.every(({ id }) => recorder.trace.find((call) => call.id === id)?.error !== 'deadlock');
    return wasStuck === true && this.replies.slice(early).some(isError);
  }

  /** Requests share an item where more would take long, and a rewound origin has only one. */
  async #prepare(): Promise<void> {
    const { recorder } = this.#context;
    const { origin } = this.#entry;
    const { from, to, shape } = this.#use.point;
    const endMs = recorder.nowMs + WAITS.burst.itemsMs;
    do this.states.push(await origin.restore([this.#entry]));
    while (!origin.isRewound && this.states.length < REQUESTS.most && recorder.nowMs < endMs);
    await recorder.begin();
    recorder.expectRepairs();
    const link = { from: recorder.serviceOf(from).nodes, to: [to] };
    await recorder.tap.set({
      ...link,
      shape,
      occurrence: 1,
      skipsEmpty: false,
      action: 'hold-request',
      catchesAll: true,
    });
  }

  #sendUpTo(count: number): void {
    while (this.#requests.length < count) {
      const state = this.states[this.#requests.length % this.states.length]!;
      const request = this.#context.requester
        .send(() => this.#entry.invoke(state, 0))
        .then((one) => this.replies.push(one));
      request.catch(() => undefined);
      this.#requests.push(request);
    }
  }
}
