import type { TracedCall } from '@qflow/core';
import { remember } from '../sql/session.ts';
import type { TappedConnection } from '../wire/tapped-connection.ts';
import { bson, type Document, documentIn, numberIn } from './bson.ts';

export const isOfTransaction = ({ autocommit }: Document): boolean => autocommit === false;
export const isRetryable = (command: Document): boolean => 'txnNumber' in command && !isOfTransaction(command);

/** Every command of a transaction has to declare the same API. */
export function abortOf({ lsid, txnNumber, apiVersion, apiStrict, apiDeprecationErrors }: Document): Document {
  const api = { apiVersion, apiStrict, apiDeprecationErrors };
  return { abortTransaction: 1, lsid, txnNumber, autocommit: false, ...api, $db: 'admin' };
}

function sessionOf({ lsid }: Document): string {
  const { id } = documentIn(lsid);
  return id instanceof bson.Binary ? id.toString('hex') : '';
}

export interface Transaction {
  /** Its calls have this in place of the number of a connection. */
  readonly id: number;
  readonly txnNumber: number;
  readonly abort: Document;
  changes: readonly string[];
  writes: readonly string[];
  hasUncommitted: boolean;
  isOpen: boolean;
  last?: TracedCall | undefined;
  /** The connection of its last command. */
  connection: TappedConnection;
}

const isAbandoned = ({ isOpen, connection }: Transaction): boolean => isOpen && connection.hasEnded;

const byTap = new WeakMap<object, Map<string, Sessions>>();
let transactions = 0;

/** The logical sessions on one server. A driver sends each command of a session over any connection of its pool. */
export class Sessions {
  /** The ids of change streams and tailable cursors. */
  readonly tailing = new Map<unknown, true>();
  /** The last one of each session. It stays after its end, since a driver may repeat the commit. */
  readonly #transactions = new Map<string, Transaction>();
  readonly #failedWrites = new Map<string, number>();

  static join(tap: TappedConnection): Sessions {
    const servers = byTap.get(tap.scope) ?? new Map<string, Sessions>();
    const sessions = servers.get(tap.link.to) ?? new Sessions();
    byTap.set(tap.scope, servers.set(tap.link.to, sessions));
    tap.transactions = () =>
      [...sessions.#transactions.values()].flatMap(({ isOpen, last, connection }) =>
        isOpen && last && connection === tap && !tap.isStopped ? last : [],
      );
    return sessions;
  }

  /** The next command may have to be replaced, or to wait for an abort. */
  get mayIntervene(): boolean {
    return this.#failedWrites.size > 0 || [...this.#transactions.values()].some(isAbandoned);
  }

  /** Follows a command, and returns its transaction. */
  enter(command: Document, connection: TappedConnection): Transaction | undefined {
    const [session, txnNumber] = [sessionOf(command), numberIn(command.txnNumber)];
    // The server aborts a transaction whose session ends, or goes on to a higher number.
    const ended = [command.endSessions ?? []].flat().map((lsid) => sessionOf({ lsid }));
    for (const one of isRetryable(command) ? [session] : ended) this.#transactions.delete(one);
    if (!isOfTransaction(command)) return undefined;
    const known = this.#transactions.get(session);
    if (known?.txnNumber === txnNumber) return Object.assign(known, { connection });
    const empty = { changes: [], writes: [], hasUncommitted: false, isOpen: true };
    const begun = { id: -++transactions, txnNumber, abort: abortOf(command), connection, ...empty };
    remember(this.#transactions, session, begun);
    return begun;
  }

  /**
   * The commands that end the transactions whose last connection has broken. The server would do that only after
   * a minute, and each case would have to wait so long for their locks.
   */
  takeAborts(): readonly Document[] {
    const abandoned = [...this.#transactions.values()].filter(isAbandoned);
    for (const transaction of abandoned) transaction.isOpen = false;
    return abandoned.map(({ abort }) => abort);
  }

  /** A driver repeats a retryable write once. That attempt fails too, or the application would never see the error. */
  failRetryOf(command: Document): void {
    if (isRetryable(command)) remember(this.#failedWrites, sessionOf(command), numberIn(command.txnNumber));
  }

  takeRetry(command: Document): boolean {
    const failed = this.#failedWrites.get(sessionOf(command));
    return this.#failedWrites.delete(sessionOf(command)) && failed === numberIn(command.txnNumber);
  }
}
