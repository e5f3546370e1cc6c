import type { CallProtocol } from './calls.ts';

/** One request to a dependency, described by the decoder of its protocol. */
export interface TracedCall {
  /** Unique in the cluster. */
  readonly id: number;
  /** The nodes that called and that were called. */
  readonly from: string;
  readonly to: string;
  readonly protocol: CallProtocol;
  /** Calls over one connection share this number. A transaction that may span connections has a number of its own. */
  readonly connection: number;
  /** On the run's clock. */
  readonly startNs: number;
  /** When the dependency had responded, or the connection broke. Null while the call is open. */
  readonly endNs: number | null;
  /**
   * The call without its arguments, equal in every run: `select cents from cards where id = ?`, `LPUSH jobs`, `POST /charges/#`.
   * A commit is named by its transaction: `commit [update cards, insert lines]`.
   */
  readonly shape: string;
  /** `housekeeping`: handshakes, pings, session settings, savepoints, and the preparing of a statement. */
  readonly kind: 'read' | 'write' | 'begin' | 'commit' | 'rollback' | 'housekeeping';
  /** The tables, shapes of keys, or first segments of paths that it names, the written ones among them. */
  readonly touches: readonly string[];
  /** Of a commit: those of its transaction. */
  readonly writes: readonly string[];
  /** The database of its connection or command, for PostgreSQL and MongoDB. */
  readonly database?: string;
  /** Of a publish: the queue that keeps its message for a time, and then passes it on. */
  readonly delayedIn?: string;
  /** It purges or deletes a queue or an exchange, so no consumer awaits it. */
  readonly isRemoval?: true;
  /** The dependency may keep it waiting until there is work, as with BRPOP. */
  readonly isBlocking: boolean;
  /** `error`: the dependency, or a trap in its place, responded with an error. */
  readonly outcome: 'open' | 'ok' | 'error' | 'broken';
  /** It found and changed nothing. */
  readonly isEmpty: boolean;
  /** A transaction is open on its connection after it. */
  readonly isInTransaction: boolean;
  /** Its change stays, and others can see it: a commit of writes, or a write outside a transaction. Changes of the schema count. */
  readonly isDurable: boolean;
  /** A read whose text cannot rule out a write: it calls a function that is no well-known pure one. */
  readonly mayWrite?: true;
  /** It is a whole transaction, and a `hold-commit` trap can catch it. */
  readonly canHoldCommit?: true;
  /** It has several statements that read or write, or runs a procedure, and no hold fits between them. */
  readonly hasSeveralStatements?: true;
  /** It gets no response, like an ack, so a hold does not stop its caller. */
  readonly isOneWay?: true;
  /** No error of its dependency is known for it, so an `error` trap lets it pass. */
  readonly cannotFail?: true;
  /** The named locks that it requests, where the server cannot list them. They are payload, so results never hold them. */
  readonly lockNames?: readonly string[];
  /** The text of its last block comment in SQL, clipped. It may hold payload. */
  readonly comment?: string;
  /** The cause of an error that the dependency itself has given. */
  readonly error?: 'deadlock' | 'duplicate' | 'missing-table' | 'serialization';
  /** The dependency's own message for a deadlock or a conflict. A response that has it passes that error on. */
  readonly errorMessage?: string;
  /** Of an HTTP write or a mail, whose effect no store shows. It holds payload, so results never do. */
  readonly http?: HttpWrite;
}

/** Bodies are clipped. */
export interface HttpWrite {
  readonly method: string;
  readonly target: string;
  /** The value of a header such as `Idempotency-Key`. */
  readonly idempotencyKey: string | null;
  /** A stub or a recording has answered, so its response shows no change of state. */
  readonly isOfStandIn?: true;
  readonly request: string;
  readonly response: string;
}

/** An action on one future call. It is applied once, unless it `catchesAll`. */
export interface Trap {
  /** Any of these nodes calls any of those. */
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly shape: string;
  /** From 1, among the matching calls since the trap was set. `hold` counts calls as they end, the others as they start. */
  readonly occurrence: number;
  /** For `hold`: empty results do not count, so that a poll is held only when it has found work. */
  readonly skipsEmpty: boolean;
  /** For `hold-request`: each later match waits too. These calls show as open, and none as `trapped`. */
  readonly catchesAll?: true;
  /**
   * `hold`: the dependency carries the call out, and the response waits for `release`.
   * `hold-request`: the call stays open, and reaches the dependency at `release`.
   * `hold-commit`: the statement runs, and stays open. Its implicit commit and its response wait for `release`. It is `trapped` once
   * it has run. A call without `canHoldCommit` counts as an occurrence, but passes, as does a statement that fails.
   * `cut`: the connection is reset, and the call never arrives.
   * `drop`: the same, but the reset waits for `release`, or for the caller's death.
   * `error`: the call has no effect, and the caller gets a transient error that this dependency really gives, with its consequences.
   */
  readonly action: 'hold' | 'hold-request' | 'hold-commit' | 'cut' | 'drop' | 'error';
}

/** Changes SQL on its way to PostgreSQL or MySQL, as a fix of the application would. Calls are still told as they were sent. */
export interface Repair {
  /** The shapes of the reads that get FOR UPDATE. */
  readonly locks: readonly string[];
  /** Each lasts from a statement of one shape to the nth of another on that connection, or else to `endTransactions`. */
  readonly transactions: readonly {
    readonly first: string;
    readonly last?: { readonly shape: string; readonly occurrence: number };
  }[];
  /** The shapes that follow these transactions. Each ends them too, as where a check has made a request skip its last write. */
  readonly later?: readonly string[];
  /** While a request has an open transaction, its calls on other connections run inside that. */
  readonly joinsOpenTransactions?: boolean;
  /** Of all transactions. */
  readonly isSerializable?: boolean;
}

export interface TapReading {
  /** Calls that have ended since the last reading, in that order. A held call has ended. */
  readonly ended: readonly TracedCall[];
  readonly open: readonly TracedCall[];
  /** The last call of each live connection that is in a transaction. */
  readonly inTransaction: readonly TracedCall[];
  /** The id of the call that the last trap has caught, or null. */
  readonly trapped: number | null;
  /** Another call waits behind the held one, on its connection. */
  readonly isQueuedBehind: boolean;
  /** More calls have ended than one reading holds, so some are missing. */
  readonly hasGaps: boolean;
  /** Deliveries on live connections that await an ack or a nack. */
  readonly unacknowledged?: number;
  /** The number of live connections. */
  readonly connections?: number;
  /** New connections that the present `disconnect` has turned away. */
  readonly refused?: number;
}

export interface DisconnectOptions {
  /** Only the links to these nodes. A held call on another link stays held. */
  readonly to?: readonly string[];
  /** An open connection breaks only when its caller sends. */
  readonly sparesIdle?: boolean;
  /** New connections get the response of a server that is still starting. */
  readonly refusesLogins?: boolean;
}

/** Describes, holds and fails single calls on all links from callers to their dependencies. Each method is idempotent. */
export interface CallTap {
  read(): Promise<TapReading>;
  /** Replaces the last listener. It hears of each call that a trap catches, so that fewer readings are needed. */
  onTrapped?(listener: () => void): void;
  /** Replaces the last trap, and then lets a held call go on, so the new trap can catch its response or the next call. */
  set(trap: Trap): Promise<void>;
  /** Removes the trap. A held call goes on, or is lost with its connection. */
  release(response: 'deliver' | 'lose'): Promise<void>;
  /** True: the held call stays held through later traps, and readings leave its connection out. False: all such calls go on. */
  park?(isParked: boolean): Promise<void>;
  /**
   * Replaces the last repair, and rolls back the transactions that this has kept open. Resolves with whether it was still in force:
   * a repair under which a request waits for its own lock ends by itself.
   */
  repair?(repair: Repair | null): Promise<boolean>;
  /** After a response: ends the transactions that a repair keeps open, unless their connection is in a call or held. */
  endTransactions?(how: 'commit' | 'rollback'): Promise<void>;
  /** Resets the connections of these callers, and each new one, until the next list leaves them out. */
  disconnect(callers: readonly string[], options?: DisconnectOptions): Promise<void>;
}
