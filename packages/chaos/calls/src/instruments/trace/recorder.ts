import type { CallTap, CaseRun, Repair, Service, TapReading, TracedCall, Trap } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { Background } from './background.ts';
import { brief, type Call, keyOf, mayTakeBacklog } from './call.ts';
import { sortIdleCalls } from './idle.ts';
import { ObservedWrites } from './observed-writes.ts';
import { isOfSavepoint, Savepoints } from './savepoints.ts';
import type { Timer } from './timers.ts';
import { CallFilter } from './unscheduled.ts';
import { WAITS, type Wait, type Waits } from './waits.ts';

const POLL_MS = 3;
/** Where an event tells of the trapped call and of the response, only a lock wait or a silence is left to look for. */
const SLOW_POLL_MS = 20;
/** The user is told about a wait that lasts so long. */
const LONG_WAIT_MS = 3_000;
const MOST_CALLS = 20_000;
/** More jobs than this in the idle time are a backlog, and the listening starts anew, at most so often. */
const BACKLOG = 2;
const IDLE_ROUNDS = 10;

/** An application inside its tests can tell when its work has ended. */
export interface PausedTest {
  /** No service beside it makes calls. */
  readonly isAlone: boolean;
  /** Its last response has said that it will make no call before its next request. */
  readonly hasToldIdle: boolean;
  /** Asks it for the same. */
  isIdle(): Promise<boolean>;
}

/** Follows the calls on all links, and tells those of the current request from pollers and pings. */
export class Recorder {
  readonly tap: CallTap;
  /** The calls since `begin`, in the order of their ends. */
  trace: Call[] = [];
  reading: TapReading = {
    ended: [],
    open: [],
    inTransaction: [],
    trapped: null,
    isQueuedBehind: false,
    hasGaps: false,
  };
  /** The call that the trap of `begin` has caught. */
  trapped: Call | undefined;
  readonly observed = new ObservedWrites();
  readonly background = new Background();
  /** Calls that belong to a job once `after` was made, beyond the number that the request makes itself. */
  readonly quickJobs = new Map<string, { readonly after: Call; readonly ofRequest: number }>();
  readonly filter = new CallFilter();
  readonly listeners = new Set<(call: TracedCall) => void>();

  readonly #run: CaseRun;
  readonly #waits: Waits;
  readonly #pausedTest: PausedTest | undefined;
  #services: readonly Service[];
  readonly #told = new Set<string>();
  readonly #occurrences = new Map<string, number>();
  readonly #durableCalls = new Map<string, Call>();
  #savepoints = new Savepoints();
  #requests = 0;
  #lastRequest = { fromNs: 0, toNs: 0 };
  #hasTrap = false;
  #isRepaired = false;
  #mayHaveOneWayCalls = false;
  #activeAtMs = 0;
  #respondedAtNs = Number.POSITIVE_INFINITY;
  /** Ends the pause of the latest wait. */
  #wake = (): void => undefined;

  constructor(run: CaseRun, services: readonly Service[], waits: Waits, pausedTest?: PausedTest) {
    const tap = run.cluster.links?.tap;
    if (tap === undefined) throw new Error('no proxy stands between this application and its dependencies');
    this.tap = tap;
    this.#run = run;
    this.#waits = waits;
    this.#pausedTest = pausedTest;
    this.#services = services;
    tap.onTrapped?.(() => this.#wake());
  }

  get nowMs(): number {
    return this.#run.cluster.clock.nowNs() / 1e6;
  }

  get timers(): readonly Timer[] {
    return this.background.timersAt(this.nowMs);
  }

  serviceOf(node: string): Service {
    return this.#services.find(({ nodes }) => nodes.includes(node))!;
  }

  /** Open calls that a request or a job waits for. */
  get pending(): readonly Call[] {
    return this.reading.open
      .map((call) => this.#pointOf(call))
      .filter(({ id, isPoll }) => !isPoll && id !== this.reading.trapped);
  }

  /** The first call of each shape that requests have made, and the first that jobs have. */
  get durableCalls(): readonly Call[] {
    return [...this.#durableCalls.values()];
  }

  forgetDurableCalls(): void {
    this.#durableCalls.clear();
  }

  /** How long no call has been made or pending. */
  get quietMs(): number {
    return this.nowMs - this.#activeAtMs;
  }

  /** Learns the calls that need no request. It listens until each poll has come twice, and each worker has shown how it waits. */
  async listenWhileIdle(leastMs: number = WAITS.idle.ms, roundsLeft = IDLE_ROUNDS): Promise<void> {
    await this.begin();
    this.#respondedAtNs = 0;
    const beganMs = this.nowMs;
    const open = () => this.reading.open.map((call) => this.#pointOf(call));
    let repeated: readonly Call[] = [];
    const workers = this.#services.filter(
      ({ role, isTool, calls = [] }) => role === 'worker' && !isTool && calls.length > 0,
    );
    await this.until(
      'idle',
      () => {
        const calls = [...this.trace, ...this.reading.open];
        const areSeen = workers.every(({ nodes }) => calls.some(({ from }) => nodes.includes(from)));
        const { single, ...sorted } = sortIdleCalls(this.trace, open(), beganMs + WAITS.idle.ms / 2, this.nowMs);
        repeated = sorted.repeated;
        if (single !== undefined) return this.nowMs - single.startNs / 1e6 > WAITS.idle.slowTimerMs;
        return this.nowMs - beganMs > (areSeen || leastMs > WAITS.idle.ms ? leastMs : WAITS.idle.slowTimerMs);
      },
      WAITS.idle.mostMs,
      'the timers and workers to show their calls',
    );
    // The calls of a backlog would pass for noise.
    if (roundsLeft > 1 && this.trace.filter((call) => mayTakeBacklog(call) && !call.isEmpty).length > BACKLOG)
      return this.listenWhileIdle(leastMs, roundsLeft - 1);
    if (leastMs === WAITS.idle.ms) {
      this.#joinReplicas(workers);
      // The last jobs of the trial may be those of any operation.
      this.forgetDurableCalls();
      this.background.forgetStrays();
    }
    this.background.learn(repeated, [...this.trace, ...open()], this.nowMs);
  }

  /** Takes the place of `listenWhileIdle` where it resolves with true. */
  async isStillSilent(): Promise<boolean> {
    await this.begin();
    this.forgetDurableCalls();
    if (this.#pausedTest?.isAlone) return true;
    return !(await this.until('idle', () => this.trace.length + this.reading.open.length > 0, WAITS.idle.whenKnownMs));
  }

  /** Starts a new trace, with a trap at one of its calls or without any. */
  async begin(point?: Call, action: Trap['action'] = 'hold'): Promise<void> {
    await this.#read();
    this.trace = [];
    this.trapped = undefined;
    this.#hasTrap = false;
    this.#occurrences.clear();
    this.#savepoints = new Savepoints();
    this.#respondedAtNs = Number.POSITIVE_INFINITY;
    this.touch();
    if (point !== undefined) await this.aim(point, action);
  }

  /** Sets the next trap within a trace. Occurrences count from now. */
  async aim({ from, to, shape, occurrence, isPoll, isOfTimer }: Call, action: Trap['action']): Promise<void> {
    this.trapped = undefined;
    this.#hasTrap = true;
    await this.tap.set({
      from: this.serviceOf(from).nodes,
      to: this.serviceOf(to).nodes,
      shape,
      occurrence,
      skipsEmpty: isPoll && !isOfTimer,
      action,
    });
  }

  /** The proxies change statements during this work. Undefined where they have given that up, since a request has stalled. */
  async underRepair<Result>(repair: Repair, work: () => Promise<Result>): Promise<Result | undefined> {
    await this.tap.repair?.(repair);
    this.#isRepaired = true;
    let hasLasted: boolean | undefined;
    const result = await work().finally(async () => {
      this.#isRepaired = false;
      hasLasted = await this.tap.repair?.(null);
    });
    return hasLasted ? result : undefined;
  }

  /** A transaction that a repair has begun ends with its request at the latest, and no proxy sees a request end. */
  async endTransactions(hasFailed: boolean): Promise<void> {
    if (this.#isRepaired) await this.tap.endTransactions?.(hasFailed ? 'rollback' : 'commit');
  }

  /** This trace has a fault that needs no trap. */
  expectRepairs(): void {
    this.#hasTrap = true;
  }

  touch(): void {
    this.#activeAtMs = this.nowMs;
  }

  /** Calls that begin from now on belong to jobs, until the next request is sent. */
  afterResponse(): void {
    this.#respondedAtNs = this.nowMs * 1e6;
    this.touch();
  }

  /** Calls belong to requests while any is under way. */
  async during<Result>(request: () => Promise<Result>): Promise<Result> {
    if (this.#requests++ === 0) this.#lastRequest = { fromNs: this.nowMs * 1e6, toNs: Number.POSITIVE_INFINITY };
    this.#respondedAtNs = Number.POSITIVE_INFINITY;
    this.touch();
    try {
      return await request();
    } finally {
      if (--this.#requests === 0) {
        this.afterResponse();
        this.#lastRequest.toNs = this.#respondedAtNs;
      }
      this.touch();
      this.#wake();
    }
  }

  /**
   * Reads the tap until the condition holds, and resolves with whether it did in time.
   * @param what is waited for. The first long wait for it is told to the user
   */
  until(wait: Wait, holds: () => unknown, withinMs: number, what?: string): Promise<boolean> {
    const { cluster, signal } = this.#run;
    return this.#waits.during(wait, async () => {
      for (const beganMs = this.nowMs; ;) {
        // Taken first, so that a pause of this process cannot end the wait without a last look.
        const waitedMs = this.nowMs - beganMs;
        const event = new Promise<void>((wake) => (this.#wake = wake));
        await this.#read();
        if (await holds()) return true;
        if (waitedMs >= withinMs) return false;
        if (what !== undefined) this.tellWait(what, waitedMs, withinMs);
        const leastMs = this.#leastPauseMs(wait);
        const pause = cluster.clock.sleep(Math.min(100, Math.max(leastMs, waitedMs / 10)), signal);
        await (leastMs === SLOW_POLL_MS ? Promise.race([pause, event]) : pause);
      }
    });
  }

  /** Waits until a timer has made each of its calls since then, and resolves with whether it has. */
  untilTick(timer: Timer, sinceMs = this.nowMs): Promise<boolean> {
    const what = `the timer of "${brief(timer.calls[0])}"`;
    const { background } = this;
    // The end of an earlier tick and the start of the next make no whole one.
    const isWhole = (): boolean =>
      background.lastMsOf(timer.calls.at(-1)!) >= background.lastMsOf(timer.calls[0]) ||
      this.nowMs > background.lastMsOf(timer.calls[0]) + timer.periodMs / 2;
    return this.until(
      'tick',
      () => !background.lackingIn(timer, sinceMs) && isWhole(),
      2 * timer.periodMs + WAITS.tick.ms,
      what,
    );
  }

  tellWait(what: string, waitedMs: number, withinMs: number): void {
    if (waitedMs < LONG_WAIT_MS || this.#told.has(what)) return;
    this.#told.add(what);
    this.#run.tell?.(`Waiting up to ${Math.ceil(withinMs / 1_000)} s for ${what}`, 'detail');
  }

  async rest(quietMs: number, wait: Wait = 'silence'): Promise<void> {
    const withinMs = WAITS.silence.mostMs + quietMs;
    await this.until(
      wait,
      () => this.quietMs >= quietMs || this.isOver(),
      withinMs,
      'the calls in the background to end',
    );
  }

  /** Whether no call can come before the next request. That ends each wait for an absence. */
  async isOver(): Promise<boolean> {
    if (this.#requests > 0) return false;
    // A call without a response may still be on its way to a proxy.
    if (this.#pausedTest?.hasToldIdle && !this.#mayHaveOneWayCalls && this.reading.open.length === 0) return true;
    const isSilent = (): boolean => this.quietMs >= WAITS.silence.ms && this.#requests === 0;
    if (!isSilent() || !(await this.#pausedTest?.isIdle())) return false;
    await this.#read();
    return isSilent();
  }

  /** Follows the calls for this whole time, since no event tells of an absence. */
  async listen(wait: Wait, ms: number, what?: string): Promise<void> {
    await this.until(wait, () => false, ms, what);
  }

  /** Each reading takes time from the other workers of a run. Timers and jobs need the short pause, and a paused test has none. */
  #leastPauseMs(wait: Wait): number {
    if (this.#pausedTest === undefined) return POLL_MS;
    if (wait === 'silence') return Math.max(POLL_MS, WAITS.silence.ms - this.quietMs);
    return (wait === 'call' || wait === 'hold') && this.tap.onTrapped !== undefined ? SLOW_POLL_MS : POLL_MS;
  }

  /** Workers that wait with the same calls count as one service, since either may take a job. */
  #joinReplicas(workers: readonly Service[]): void {
    const calls = [...this.trace, ...this.reading.open].filter(({ kind }) => kind !== 'housekeeping');
    const waitsOf = ({ nodes }: Service): string =>
      [
        ...new Set(
          calls
            .filter(({ from, isDurable }) => nodes.includes(from) && !isDurable)
            .map(({ to, shape }) => `${to} ${shape}`),
        ),
      ]
        .sort()
        .join();
    this.#services = this.#services.map((service) => {
      if (!workers.includes(service) || waitsOf(service) === '') return service;
      return {
        ...service,
        nodes: workers.filter((other) => waitsOf(other) === waitsOf(service)).flatMap(({ nodes }) => nodes),
      };
    });
    this.trace = this.trace.map((point) => ({ ...point, caller: this.serviceOf(point.from).name }));
  }

  async #read(): Promise<void> {
    this.#run.signal.throwIfAborted();
    this.reading = this.filter.apply(await this.tap.read());
    for (const call of this.reading.ended) {
      for (const listener of this.listeners) listener(call);
      this.#mayHaveOneWayCalls ||= call.isOneWay === true || traitsOf(call.protocol).isBroker === true;
      const point = this.#savepoints.follow(this.#pointOf(call));
      if (isOfSavepoint(point)) this.#occurrences.set(keyOf(point), point.occurrence);
      if (!this.#hasTrap) this.background.shared.note(point, this.#isInRequest(call));
      this.background.note(point, point.isOfJob && !this.#hasTrap);
      const isIdle = call.kind === 'housekeeping' || (point.isOfJob && this.background.isNoise(point));
      if (call.id === this.reading.trapped) this.trapped = point;
      else if (isIdle) continue;
      const kind = `${keyOf(point)} ${point.isOfJob}`;
      // The repairs of a job after a fault are no usual work, but a refund is an effect.
      const counts = point.isDurable && !(point.isOfJob && this.#hasTrap && point.http === undefined);
      if (counts && !this.#durableCalls.has(kind) && this.#durableCalls.size < MOST_CALLS)
        this.#durableCalls.set(kind, point);
      this.#occurrences.set(keyOf(point), point.occurrence);
      // The response to a blocking pop may overtake that to the push which has woken it.
      const last = this.trace.at(-1);
      const hasWokenLast = last?.isBlocking && !call.isBlocking && last.to === call.to && call.startNs < last.endNs!;
      if (this.trace.length < MOST_CALLS) this.trace.splice(this.trace.length - (hasWokenLast ? 1 : 0), 0, point);
      this.touch();
    }
    const held = this.reading.open.find(({ id }) => id === this.reading.trapped);
    if (held !== undefined) this.trapped = this.#pointOf(held);
    if (this.pending.length > 0) this.touch();
  }

  #isInRequest({ from, startNs }: TracedCall): boolean {
    return (
      this.serviceOf(from).role !== 'worker' && startNs >= this.#lastRequest.fromNs && startNs <= this.#lastRequest.toNs
    );
  }

  #pointOf(call: TracedCall): Call {
    const { name: caller, role } = this.serviceOf(call.from);
    const dependency = this.serviceOf(call.to).name;
    const key = keyOf({ caller, dependency, shape: call.shape });
    const isShared = this.background.shared.keys.has(key) && this.#isInRequest(call);
    const isPoll = call.isBlocking || (this.background.isPoll(key) && !isShared);
    const occurrence = (this.#occurrences.get(key) ?? 0) + 1;
    const quick = this.quickJobs.get(key);
    const isQuick = quick !== undefined && occurrence > quick.ofRequest && this.#occurrences.has(keyOf(quick.after));
    const isOfJob = isPoll || isQuick || role === 'worker' || call.startNs > this.#respondedAtNs;
    const cause = isOfJob ? this.background.causeOf(call, this.trace) : undefined;
    return this.observed.correct({ caller, dependency, isPoll, isOfJob, cause, occurrence, ...call }, this.trace);
  }
}
