import type { DirectedLink, TracedCall, Trap } from '@qflow/core';
import { machineNs } from './call-log.ts';
import { Outbox } from './outbox.ts';
import type { Recorder } from './recorder.ts';
import type { RepairedConnection, Repairer } from './repairer.ts';
import type { Wire } from './wire.ts';

/** The facts of a call that its request shows. */
export type Description = Pick<TracedCall, 'protocol' | 'shape' | 'kind' | 'touches' | 'writes'> &
  Partial<
    Pick<
      TracedCall,
      | 'isBlocking'
      | 'http'
      | 'mayWrite'
      | 'lockNames'
      | 'comment'
      | 'delayedIn'
      | 'isOneWay'
      | 'isRemoval'
      | 'hasSeveralStatements'
      | 'cannotFail'
      | 'connection'
      | 'isInTransaction'
    >
  >;

/** The facts that its response adds or corrects. */
export type Result = Pick<TracedCall, 'outcome'> & Partial<TracedCall>;

export interface Trace {
  call: TracedCall;
  /** A trap has chosen it for an error, which the decoder brings about. */
  fails: boolean;
  /** A trap has split its commit off. The decoder hides that from the caller, and reports `hasRun`. */
  isSplit?: true;
  /** It has no request: the dependency sends when it has something. */
  isPushed?: true;
}

/** The bytes that take the place of a request under a trap. An action without its rewrite lets the call pass. */
export interface Rewrites {
  readonly fail?: ((request: Buffer) => Buffer) | undefined;
  readonly split?: ((request: Buffer) => { readonly run: Buffer; readonly commit: Buffer }) | undefined;
}

export const housekeeping = (protocol: TracedCall['protocol'], shape: string): Description => ({
  protocol,
  shape,
  kind: 'housekeeping',
  touches: [],
  writes: [],
});

/**
 * One connection under the tap. Its decoder adds every byte to an outbox, and marks where calls begin and end. Bytes wait only
 * while a trap may apply to them.
 */
export class TappedConnection {
  readonly link: DirectedLink;
  readonly requests = new Outbox();
  readonly responses = new Outbox();
  /** The call that has ended last. */
  last: TracedCall | undefined;
  /** The database of the next call, where the decoder knows it. */
  database: string | undefined;
  /** The decoder has to change the next request, whatever the trap. */
  keepsRequests = false;
  /** The proxy plays a starting server, and the dependency gets no byte. */
  isRefused = false;
  /** The caller's next byte resets it. */
  isDown = false;
  /** Responses come in any order, so the next one may belong to any open call. */
  isMultiplexed = false;
  /** Deliveries that await an ack or a nack. */
  unacknowledged = 0;
  /** Set by a decoder whose response ends with the connection. */
  onDependencyEnd: (() => void) | undefined;
  /** Lets the decoder read the requests that have waited behind a held call. */
  onRelease: (() => void) | undefined;
  /** The last call of each open transaction. A decoder whose transactions span connections replaces this. */
  transactions = (): readonly TracedCall[] => (this.last?.isInTransaction ? [this.last] : []);
  /** Set by a decoder whose protocol can be repaired. */
  openRepairer: ((connection: RepairedConnection) => Repairer) | undefined;
  /** Stands ahead of its own server, while a repair is in force. */
  repairer: Repairer | undefined;
  /** The connection whose server gets its requests, and the one whose caller its own server responds to. Only a repair changes them. */
  server: TappedConnection = this;
  caller: TappedConnection = this;
  /** Its caller has prepared a statement for later calls. */
  hasPrepared = false;
  beforeRequest: ((bytes: Buffer) => void) | undefined;
  beforeCall: ((shape: string) => void) | undefined;
  /** Gives its decoder the bytes of a server. */
  onResponse: ((bytes: Buffer) => void) | undefined;
  readonly #recorder: Recorder;
  readonly #forget: () => void;
  readonly #id: number;
  readonly #wire: Wire;
  readonly #open = new Set<Trace>();
  #held: TracedCall | undefined;
  /** The call whose request or commit waits. */
  #waiting: Trace | undefined;
  /** The call behind which the decoder reads no request, while a trap may hold its response. */
  #pausedBehind: Trace | undefined;
  #isDropped = false;
  readonly #onSent: (() => void)[] = [];
  #isStopped = false;
  #hasEnded = false;

  constructor(recorder: Recorder, link: DirectedLink, id: number, wire: Wire, forget: () => void) {
    this.#recorder = recorder;
    this.#forget = forget;
    this.link = link;
    this.#id = id;
    this.#wire = wire;
  }

  /** The same object for all connections under one tap. */
  get scope(): object {
    return this.#recorder;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** One side has closed the connection. A connection that is only stopped may still serve its caller. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get open(): TracedCall[] {
    return Array.from(this.#open, ({ call }) => call);
  }

  get isHeld(): boolean {
    return this.responses.isHeld || this.requests.isHeld;
  }

  get isBetweenCalls(): boolean {
    return this.#open.size === 0 && this.requests.isWhole && this.requests.draftBytes === 0 && !this.isHeld;
  }

  get isPaused(): boolean {
    const trace = this.#pausedBehind;
    if (trace === undefined) return false;
    return this.#open.has(trace)
      ? this.#mayHold(trace.call)
      : this.responses.isHeld && this.#held?.id === trace.call.id;
  }

  get isQueuedBehind(): boolean {
    const requested = [...this.#open].filter(({ isPushed }) => !isPushed);
    if (this.#waiting) return requested.some(({ call }) => call.id > this.#waiting!.call.id);
    return this.responses.isHeld && (requested.length > 0 || this.last !== this.#held);
  }

  /** The draft of `requests` is a call. */
  begin(description: Description, rewrites: Rewrites = {}): Trace {
    const trace = this.#add(description, rewrites);
    if (this.#isStopped) return trace;
    this.beforeCall?.(description.shape);
    const trap = this.#recorder.trapOn(this.link);
    if (trap?.shape === description.shape && this.requests.isWhole) this.#spring(trap, trace, rewrites);
    this.requests.pass();
    return trace;
  }

  /** The caller waits for a message that needs no request. Only `hold` can catch that call. */
  expect(description: Description): Trace {
    return Object.assign(this.#add({ isBlocking: true, ...description }, {}), { isPushed: true } as const);
  }

  /** A pipeline does not wait for the response to this call. So its next request waits here, or no hold would fit between the two. */
  pauseBehind(trace: Trace | undefined): void {
    this.#pausedBehind = trace;
  }

  /** Calls back once no trap keeps the requests so far from the dependency. */
  whenSent(then: () => void): void {
    if (this.requests.isHeld) this.#onSent.push(then);
    else then();
  }

  #add(description: Description, rewrites: Rewrites): Trace {
    const call: TracedCall = {
      id: this.#recorder.newCallId(),
      from: this.link.from,
      to: this.link.to,
      connection: this.#id,
      startNs: machineNs(),
      endNs: null,
      outcome: 'open',
      isBlocking: false,
      isEmpty: false,
      isDurable: false,
      isInTransaction: this.last?.isInTransaction ?? false,
      ...(this.database !== undefined && { database: this.database }),
      ...(rewrites.split && { canHoldCommit: true }),
      ...description,
    };
    const trace = { call, fails: false };
    if (!this.#isStopped) this.#open.add(trace);
    return trace;
  }

  #spring({ action, catchesAll }: Trap, trace: Trace, { fail, split }: Rewrites): void {
    // A pipelined call already waits behind the held one.
    if (catchesAll && this.requests.isHeld) return;
    if (action === 'hold' || (action === 'error' && !fail) || !this.#recorder.catches(trace.call)) return;
    if (action === 'cut') {
      this.requests.drop();
      this.sendRequests();
      this.reset();
    } else if (action === 'error') {
      trace.fails = true;
      this.requests.rewrite(fail!);
    } else if (action === 'hold-request' || action === 'drop') {
      this.#isDropped = action === 'drop';
      this.#waiting = trace;
      this.requests.hold();
    } else if (split) {
      const { run, commit } = split(this.requests.drop());
      trace.isSplit = true;
      this.#waiting = trace;
      this.requests.add(run);
      this.requests.pass();
      this.requests.hold();
      this.requests.add(commit);
    }
  }

  /** The statement of a split call has ended. One that has failed has no commit to hold. */
  hasRun(trace: Trace, hasFailed: boolean): void {
    if (this.#waiting !== trace) return;
    if (hasFailed) this.#releaseRequests();
    else this.#recorder.confirm(trace.call);
  }

  /** The draft of `responses` completes this call. One that turns out to be housekeeping does not count for the trap. */
  end(trace: Trace, result: Result): void {
    this.record(trace, result);
    this.responses.pass();
  }

  /** Ends a call, and leaves the draft of `responses` to the decoder: one response may complete several calls, or none. */
  record(trace: Trace, result: Result): void {
    if (this.#open.delete(trace)) {
      const call = { ...trace.call, ...result, endNs: machineNs() };
      this.last = call;
      this.#recorder.record(call);
      const isSkipped = call.outcome === 'broken' || (call.isEmpty && this.#recorder.trapOn(this.link)?.skipsEmpty);
      if (call.kind === 'housekeeping' && trace.call.kind !== 'housekeeping') {
        this.#recorder.uncount(call);
      } else if (this.#mayHold(call) && !isSkipped && this.#recorder.catches(call)) {
        this.#held = call;
        this.responses.hold();
      }
    }
  }

  sendRequests(): void {
    if (this.requests.isHeld && this.requests.isFull) this.reset();
    const mayChange =
      this.keepsRequests || this.isPaused || (this.#recorder.trapOn(this.link)?.action ?? 'hold') !== 'hold';
    const bytes = this.requests.take(mayChange && this.requests.isWhole && !this.#isStopped);
    if (bytes.length > 0) this.server.toServer(this.server.repairer?.requests(bytes) ?? bytes);
  }

  readonly toServer = (bytes: Buffer): void => this.#wire.toDependency(bytes);

  fromServer(bytes: Buffer): void {
    this.caller.onResponse?.(this.repairer?.responses(bytes) ?? bytes);
  }

  /** Removes the bytes that the caller may have now. */
  takeResponses(): Buffer {
    const [next] = this.#open;
    if ((this.responses.isHeld || next?.isSplit) && this.responses.isFull) this.reset();
    const mayChange = ({ fails, isSplit, call }: Trace): boolean => fails || isSplit || this.#mayHold(call);
    return this.responses.take(
      this.isMultiplexed ? [...this.#open].some(mayChange) : next !== undefined && mayChange(next),
    );
  }

  release(response: 'deliver' | 'lose'): void {
    const { isHeld } = this.responses;
    if (this.#isDropped || ((isHeld || this.#waiting) && response === 'lose')) this.reset();
    this.responses.release();
    this.#releaseRequests();
    this.onRelease?.();
    this.#sendResponses();
    if (isHeld) this.#wire.resume?.();
  }

  /** The dependency has closed the connection. Tells whether that has to wait behind a held response. */
  holdsEnd(isOrderly: boolean): boolean {
    if (isOrderly) this.onDependencyEnd?.();
    this.#hasEnded = true;
    this.stop();
    this.#sendResponses();
    return this.responses.isHeld;
  }

  /** No further call can be told apart, and all later bytes pass. */
  readonly stop = (): void => {
    this.#isStopped = true;
    // Its socket to a server ends with it, and another caller may be using that.
    for (const other of [this.server, this.caller]) if (!other.#isStopped) other.reset();
    // The response of a split call would report a commit that may not happen.
    if ([...this.#open].some(({ isSplit }) => isSplit)) this.responses.drop();
    for (const trace of this.#open) this.end(trace, { outcome: 'broken', isInTransaction: false });
    if (!this.responses.isHeld) this.last = undefined;
  };

  /** The caller has gone, or at least sends no more. */
  close(): void {
    this.#hasEnded = true;
    this.stop();
    this.release('deliver');
    this.#forget();
  }

  reset(): void {
    this.#wire.reset();
    this.#hasEnded = true;
    this.stop();
    this.#forget();
  }

  #releaseRequests(): void {
    this.#waiting = undefined;
    this.requests.release();
    for (const then of this.#onSent.splice(0)) then();
    this.sendRequests();
  }

  #sendResponses(): void {
    const bytes = this.takeResponses();
    if (bytes.length > 0) this.#wire.toCaller(bytes);
  }

  #mayHold({ shape }: TracedCall): boolean {
    const trap = this.#recorder.trapOn(this.link);
    return trap?.action === 'hold' && trap.shape === shape;
  }
}
