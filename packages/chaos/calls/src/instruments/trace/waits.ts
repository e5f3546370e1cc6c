import type { CaseRun } from '@qflow/core';

/**
 * Every wait of `races` and `calls`, by its name in the result. Most end with their event, and these times only bound them.
 * A wait for an absence takes its whole time. An entry without a time is bounded by `promises.within` or by a timeout.
 */
export const WAITS = {
  /** For pollers and workers to show their calls: one period of most, two of a slow one, or the rest of a known start. */
  idle: { ms: 1_100, slowTimerMs: 5_500, mostMs: 11_000, whenKnownMs: 100 },
  /** For all links to fall silent. An application that never stops calling is taken as it is after `mostMs`. */
  silence: { ms: 8, withJobsMs: 60, withRecordedJobsMs: 100, afterStartMs: 300, mostMs: 5_000 },
  /** For a job that may follow the first use of an entry. */
  firstJob: { ms: 400, withWorkersMs: 1_300, whereNoneWasSeenMs: 150 },
  /** For a known job: longer where it is sure to come, and after a fault for the pause of a worker that tries again. */
  job: { ms: 1_000, whenSureMs: 4_000, backoffMs: 1_200 },
  /** For consumers to acknowledge. A broker delivers a waiting message to a new one within this time. */
  consumer: { ms: 100 },
  /** For a tick beyond its period, since it takes time itself. A request is held from `leadMs` before a slow one. */
  tick: { ms: 1_000, whenSuspectedMs: 250, leadMs: 500 },
  /** For the call of a case, which may come so long after the response. */
  call: { ms: 100, ofJobMs: 2_000 },
  /** Before each new try to meet that call, while a client reconnects or a circuit breaker closes. */
  missedCall: { pausesMs: [200, 1_200, 4_000] },
  /** For the other actor of a race to end, or to stall. Longer holds would meet the application's own timeouts and leases. */
  hold: { mostMs: 2_000, stalledMs: 600, stalledStartMs: 500, behindJobMs: 3_000 },
  /** For a statement to reach a row that a further session has locked. `hold` bounds it. */
  lock: {},
  /** For the lease of a held job to end, unless `promises.within` gives its time. */
  lease: { ms: 4_000 },
  /** While a fault lasts. An outage and a disconnection end with the response. `sentMs` lets a written ack reach its broker. */
  fault: { slowMs: 300, disconnectedMs: 500, outageMs: 800, refusesLoginsMs: 250, sentMs: 100 },
  /** For a burst to fill a pool, for that pool's timeout, and for the silence of a deadlock. `itemsMs` bounds the making of items. */
  burst: { itemsMs: 100, fullMs: 100, timeoutMs: 2_200, longestTimeoutMs: 6_000, deadlockMs: 300 },
  /** For service after a burst, unless `promises.within` gives its time. Pools and circuit breakers take up to a minute by default. */
  recovery: { ms: 65_000, rateLimitMs: 1_200, pauseMs: 250 },
  /** For other work beside an unanswered call. The margin keeps the end of that wait apart from a timeout of the same length. */
  stall: { marginMs: 1_000 },
  /** For a process to exit over a lost connection. */
  exit: { ms: 200 },
  /** For a read to show a write. */
  read: {},
  /** For a wrong state to be put right. Without workers, pollers and caches, `leastMs` only covers a late commit. */
  repair: { leastMs: 300, firstPauseMs: 20, longestPauseMs: 500, betweenStartsMs: 1_000 },
  /** For a transaction or a lock to end after its request. */
  leak: { ms: 1_500 },
  /** For a write that follows its request by up to `ms` or `promises.within`, and for silence after the last case. */
  lateWrite: { ms: 6_000, silenceMs: 500 },
  /** For the log of a finding. A line has the time at which it was read, so this keeps the lines of two attempts apart. */
  log: { ms: 150 },
  /** For a process or a command to start. */
  start: { pollMs: 20 },
  /** For the stores to return to a checkpoint. */
  rewind: {},
} as const;

export type Wait = keyof typeof WAITS;

/** Sums the time of waits by name. Of several at once only the latest counts, so no moment counts twice. */
export class Waits {
  readonly #run: Pick<CaseRun, 'cluster' | 'signal'>;
  readonly #sumsMs = new Map<Wait, number>();
  readonly #open: Wait[] = [];
  #countedMs = 0;

  constructor(run: Pick<CaseRun, 'cluster' | 'signal'>) {
    this.#run = run;
  }

  /** The longest first. */
  get sumsMs(): Readonly<Record<string, number>> {
    const sorted = [...this.#sumsMs].sort(([, one], [, other]) => other - one);
    return Object.fromEntries(sorted.flatMap(([wait, ms]) => (ms < 1 ? [] : [[wait, Math.round(ms)]])));
  }

  async during<Result>(wait: Wait, work: () => Promise<Result>): Promise<Result> {
    this.#count();
    this.#open.push(wait);
    try {
      return await work();
    } finally {
      this.#count();
      this.#open.splice(this.#open.lastIndexOf(wait), 1);
    }
  }

  /** @param event ends it sooner, also after an abort */
  async sleep(wait: Wait, ms: number, event?: Promise<unknown>): Promise<void> {
    const { cluster, signal } = this.#run;
    if (event === undefined) return this.during(wait, () => cluster.clock.sleep(ms, signal));
    const over = new AbortController();
    await this.during(wait, () => Promise.race([cluster.clock.sleep(ms, over.signal), event])).finally(() =>
      over.abort(),
    );
  }

  #count(): void {
    const wait = this.#open.at(-1);
    const nowMs = this.#run.cluster.clock.nowNs() / 1e6;
    if (wait !== undefined) this.#sumsMs.set(wait, (this.#sumsMs.get(wait) ?? 0) + nowMs - this.#countedMs);
    this.#countedMs = nowMs;
  }
}
