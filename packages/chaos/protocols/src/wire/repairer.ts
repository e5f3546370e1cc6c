import type { Repair } from '@qflow/core';

/**
 * Applies a repair to one connection. It stands between the decoder and the server, so the decoder still reads the statements that
 * the caller has sent, and traps meet them by their usual shapes.
 */
export interface Repairer {
  /** The bytes that the server gets in place of these. */
  requests(bytes: Buffer): Buffer;
  /** These bytes without the responses to its own statements. */
  responses(bytes: Buffer): Buffer;
  /** Whether the caller ends its connection with these bytes. */
  isGoodbye(bytes: Buffer): boolean;
  /** Ends a transaction that it has begun, unless a call is under way. */
  endTransaction(how: 'commit' | 'rollback'): void;
  /** True: the next statements come from another caller, and run in the open transaction. False: its own caller is back. */
  setGuest(isGuest: boolean): void;
  /** The server has an open transaction that the caller does not know of. */
  readonly hidesTransaction: boolean;
  /** The server has yet to respond to one of its own statements. */
  readonly isWaiting: boolean;
  /** It keeps no part of a message, so the connection can go on without it. */
  readonly isIdle: boolean;
}

/** A connection at the moment when it gets its repairer. */
export interface RepairedConnection {
  /** The repair in force. A repairer that outlasts it changes nothing any more. */
  repair(): Repair | undefined;
  toServer(bytes: Buffer): void;
  readonly isInTransaction: boolean;
}
