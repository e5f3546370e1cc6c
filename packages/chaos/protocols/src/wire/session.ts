import type { Call, CallRule, TracedCall } from '@qflow/core';
import { Backlog } from './backlog.ts';
import type { CallLog, LoggedCall } from './call-log.ts';
import { framer, type Grammar, MAX_TEXT } from './framer.ts';
import { lossShares, type Purpose } from './response-loss.ts';
import type { Description, Result, Rewrites, TappedConnection, Trace } from './tapped-connection.ts';
import type { Wire } from './wire.ts';

/** Follows one protocol on one connection, and passes its bytes on. */
export interface Decoder {
  fromCaller(bytes: Buffer): void;
  fromDependency(bytes: Buffer): void;
}

/** A rule of the link that applies to this connection. */
export interface RuleInForce {
  readonly rule: { readonly kind: string };
  readonly counter: { effects: number };
  chance(share: number): boolean;
}

type FindRule = (kind: CallRule['kind']) => RuleInForce | undefined;

/** A call from its first byte to the delivery of its response. */
export interface OpenCall {
  readonly logged: LoggedCall;
  /** Under the tap, once it is described. */
  trace?: Trace | undefined;
}

/** The stream of calls on one connection. A decoder reports each call here, and the log, the tap and the rules follow it. */
export class Session {
  readonly wire: Wire;
  readonly log: CallLog;
  readonly tap: TappedConnection | undefined;
  readonly #find: FindRule;
  readonly #open = new Set<OpenCall>();
  readonly #completed: Completed[] = [];

  constructor(wire: Wire, log: CallLog, find: FindRule, tap?: TappedConnection) {
    this.tap = tap;
    this.wire = wire;
    this.log = log;
    this.#find = find;
  }

  begin(isSetup = false): OpenCall {
    const call = { logged: this.log.begin(isSetup) };
    if (this.log.totals.fullAtNs === null) this.#open.add(call);
    return call;
  }

  /** The request has shown the call's shape, so a trap may apply. */
  describe(call: OpenCall, description: () => Description, rewrites?: Rewrites): void {
    call.trace ??= this.tap?.begin(description(), rewrites);
  }

  /** The request is complete. Equal texts mark a repeated call. */
  identify({ logged }: OpenCall, kind: string, request: string): void {
    this.log.identify(logged, kind, request);
  }

  /** The dependency has responded. With a purpose, the call ends when `decoder` delivers the response. */
  settle(call: OpenCall, result: (traced: TracedCall) => Result, purpose?: Purpose): void {
    if (call.trace) this.tap?.end(call.trace, result(call.trace.call));
    if (purpose) this.complete(call, purpose);
  }

  /** The part of `settle` that concerns the log and the rules. */
  complete(call: OpenCall, purpose: Purpose): void {
    this.#completed.push({ call, purpose: call.logged.isSetup ? 'setup' : purpose });
  }

  end(call: OpenCall, outcome: Call['outcome']): void {
    this.#open.delete(call);
    this.log.end(call.logged, outcome);
  }

  endAll(outcome: Call['outcome']): void {
    for (const call of this.#open) this.end(call, outcome);
  }

  /** The rule of this kind, if one is in force. It counts as applied. */
  apply<Kind extends CallRule['kind']>(kind: Kind): Extract<CallRule, { kind: Kind }> | undefined {
    const found = this.#find(kind);
    if (found === undefined) return undefined;
    const { hitBy } = this.log.totals;
    if (!hitBy.includes(kind)) hitBy.push(kind);
    found.counter.effects += 1;
    return found.rule as Extract<CallRule, { kind: Kind }>;
  }

  /** Decides on one response. The first to a write is always lost, so that even rare writes meet the fault. */
  loses(purpose: Purpose): boolean {
    const found = this.#find('response-loss');
    if (found === undefined) return false;
    const isFirst = (purpose === 'write' || purpose === 'unknown') && !this.log.hitWrite.has(found);
    if (isFirst) this.log.hitWrite.add(found);
    else if (!found.chance(lossShares[purpose])) return false;
    this.apply('response-loss');
    return true;
  }

  /** Delivers bytes that complete these calls, or resets the connection in their place. */
  respond(bytes: Buffer, completed: readonly Completed[]): void {
    // One decision for each purpose, or a long pipeline would never get through.
    const purposes = new Set(completed.map(({ purpose }) => purpose));
    if ([...purposes].some((purpose) => this.loses(purpose))) {
      this.wire.reset();
      return;
    }
    if (bytes.length > 0) this.wire.toCaller(bytes);
    for (const { call } of completed) this.end(call, 'ok');
  }

  /**
   * A decoder from the grammars of both directions. Without the tap, each read goes on as it came.
   * @param tappedText the most of one part of a request that the tap needs
   */
  decoder(requests: Grammar, responses: Grammar, tappedText = MAX_TEXT): Decoder {
    const { tap } = this;
    const parseRequests = framer(
      requests,
      tap ? { onPiece: tap.requests.add, onEnd: tap.stop, isPaused: () => tap.isPaused, maxText: tappedText } : {},
    );
    const parseResponses = framer(responses, { onPiece: tap?.responses.add, onEnd: tap?.stop });
    const backlog = new Backlog(parseRequests);
    const resume = (): void => {
      if (backlog.isEmpty) return;
      backlog.drain();
      if (backlog.isFull) this.wire.reset();
      tap?.sendRequests();
    };
    const onResponse = (bytes: Buffer): void => {
      parseResponses(bytes);
      resume();
      this.respond(tap?.takeResponses() ?? bytes, this.#completed.splice(0));
    };
    if (tap) Object.assign(tap, { onRelease: resume, onResponse });
    return {
      fromCaller: (bytes) => {
        tap?.beforeRequest?.(bytes);
        backlog.add(bytes);
        resume();
        if (!tap) this.wire.toDependency(bytes);
      },
      fromDependency: tap ? (bytes) => tap.fromServer(bytes) : onResponse,
    };
  }
}

export interface Completed {
  readonly call: OpenCall;
  readonly purpose: Purpose;
}
