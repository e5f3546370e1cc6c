import { groupsOf, isNonEmpty } from '@qflow/core';
import { type Call, hasData, isSameTable, keyOf, mayTakeBacklog } from './call.ts';
import { SharedCalls } from './shared-calls.ts';
import { longestGapMs, sees, type Timer, timersIn } from './timers.ts';

const MOST_SHAPES = 5_000;
/** A call that follows a timer's read so soon belongs to its tick. */
const TICK_MS = 100;
/** The same after a worker's wait. */
const WAKE_MS = 20;

const linkOf = ({ from, to }: Call): string => `${from} ${to}`;
const noiseOf = (point: Call): string => `${keyOf(point)} ${point.isEmpty} ${point.isDurable}`;

/** The calls that an application makes without any request: those of its timers, and the waits of its workers. */
export class Background {
  readonly shared = new SharedCalls();
  /** Calls with the kind of their result. So a poll counts only when it finds work. */
  readonly #noise = new Set<string>();
  readonly #periodsMs = new Map<string, number>();
  readonly #writes = new Set<string>();
  /** The start of the last success of each call, and of its last durable one. */
  readonly #lastMs = new Map<string, number>();
  readonly #shortestGapsMs = new Map<string, number>();
  readonly #strays = new Map<string, Call>();
  readonly #found = new Map<string, Call>();
  /** The last blocking call on each link, where it has timed out. */
  readonly #timeouts = new Map<string, Call>();
  #calls: readonly Call[] = [];
  #timers: readonly Timer[] = [];
  #learntAtMs = 0;

  /** @param all the calls of a time without requests, the open ones too */
  learn(repeated: readonly Call[], all: readonly Call[], nowMs: number): void {
    for (const same of groupsOf(repeated, keyOf)) {
      this.shared.watch(same);
      const empty = same.filter(({ isEmpty }) => isEmpty);
      for (const point of empty.length > 0 || mayTakeBacklog(same[0]) ? empty : same) {
        this.#noise.add(noiseOf(point));
        for (const table of point.isDurable ? point.writes : []) this.#writes.add(table);
        this.#periodsMs.set(keyOf(point), longestGapMs(same));
      }
    }
    const usual = repeated.filter((point) => this.#noise.has(noiseOf(point)));
    this.#timers = [...this.#timers, ...timersIn(usual, (call) => this.periodMs([call]))];
    this.#calls = [...this.#calls, ...all];
    this.#learntAtMs = nowMs;
  }

  /** @param isStray neither a request nor a fault explains it */
  note(call: Call, isStray: boolean): void {
    if (call.isBlocking && call.isEmpty) this.#timeouts.set(linkOf(call), call);
    else if (!call.isEmpty) this.#timeouts.delete(linkOf(call));
    if (call.outcome !== 'ok' || !hasData(call) || call.isBlocking || this.#followsTimeout(call)) return;
    const key = keyOf(call);
    if (this.isPoll(key) && !call.isPoll) return;
    const gapMs = call.startNs / 1e6 - this.lastMsOf({ ...call, isDurable: false });
    if (gapMs < this.shortestGapMsOf(call)) this.#shortestGapsMs.set(key, gapMs);
    if (this.#lastMs.size < MOST_SHAPES || call.isPoll)
      for (const isDurable of [false, call.isDurable]) this.#lastMs.set(`${key} ${isDurable}`, call.startNs / 1e6);
    if (this.#strays.has(key) || (isStray && this.#strays.size < MOST_SHAPES)) this.#strays.set(key, call);
    if (call.isPoll && !call.isEmpty) this.#found.set(key, { ...call, cause: undefined });
  }

  isPoll(key: string): boolean {
    return this.#periodsMs.has(key);
  }

  isNoise(point: Call): boolean {
    return (
      this.#noise.has(noiseOf(point)) ||
      this.#followsTimeout(point) ||
      (point.isPoll && (point.isEmpty || point.outcome !== 'ok'))
    );
  }

  /** The longest pause of the pollers among these calls. Default: of all. */
  periodMs(polls?: readonly Call[]): number {
    return Math.max(0, ...(polls?.map((poll) => this.#periodsMs.get(keyOf(poll)) ?? 0) ?? this.#periodsMs.values()));
  }

  /** Without the calls that have stopped since the listening, as the work of a start does. */
  timersAt(nowMs: number): readonly Timer[] {
    return this.#timers.flatMap(({ periodMs, calls }) => {
      const sinceMs = Math.min(this.#learntAtMs, nowMs - 2 * periodMs);
      const lasting = calls.filter((call) => this.lastMsOf(call) > sinceMs);
      return isNonEmpty(lasting) ? { periodMs, calls: lasting } : [];
    });
  }

  /** When this call of a timer has last done its usual work. */
  lastMsOf(call: Call): number {
    return this.#lastMs.get(`${keyOf(call)} ${call.isDurable}`) ?? Number.NEGATIVE_INFINITY;
  }

  /** The first call of a timer that has not done its usual work since then. */
  lackingIn({ calls }: Timer, sinceMs: number): Call | undefined {
    return calls.find((call) => this.lastMsOf(call) <= sinceMs);
  }

  /** Infinite until it has come twice. */
  shortestGapMsOf(call: Call): number {
    return this.#shortestGapsMs.get(keyOf(call)) ?? Number.POSITIVE_INFINITY;
  }

  /** The call of a timer that has just found the change of one of these calls, and so explains a further call of its node. */
  causeOf({ from, startNs }: Pick<Call, 'from' | 'startNs'>, earlier: readonly Call[]): Call | undefined {
    return [...this.#found.values()].find(
      (poll) =>
        poll.from === from &&
        (startNs - poll.endNs!) / 1e6 < TICK_MS &&
        earlier.some((call) => call.isDurable && call.startNs < poll.startNs && sees(poll, call)),
    );
  }

  /** The latest of each call that has come between requests, and that belongs to no known timer. */
  get strays(): readonly Call[] {
    return [...this.#strays].flatMap(([key, call]) => (this.isPoll(key) ? [] : call));
  }

  forgetStrays(): void {
    this.#strays.clear();
  }

  /** Whether these calls have a job, or write where a worker or a poller looks. */
  mayLeaveWork(calls: readonly Call[]): boolean {
    return calls.some((call) => call.isOfJob || (call.isDurable && this.#calls.some((poll) => sees(poll, call))));
  }

  writes(table: string): boolean {
    return [...this.#writes].some((one) => isSameTable(one, table));
  }

  /** A worker looks at its queue once more between two waits. That is no timer, since each job puts it off. */
  #followsTimeout(call: Call): boolean {
    const endNs = this.#timeouts.get(linkOf(call))?.endNs ?? Number.NaN;
    return call.isEmpty && call.isOfJob && !call.isPoll && (call.startNs - endNs) / 1e6 < WAKE_MS;
  }
}
