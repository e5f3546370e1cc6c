/**
 * Decides which statements a server gets under a repair.
 *
 * A request sends `select balance`, `begin`, `update cards`, `commit` and `insert receipts`. A repair locks that read, and puts all
 * from there to the insert into one transaction. The server then gets:
 *
 *     begin                              the proxy's own
 *     select balance … for update
 *     savepoint qflow_repair             in place of the caller's BEGIN; it changes nothing
 *     update cards
 *     savepoint qflow_repair             in place of the caller's COMMIT
 *     insert receipts
 *     commit                             the proxy's own
 *
 * An error rolls that transaction back, as an exception would that leaves its block. A request may also return before its last write,
 * and a proxy cannot see that, so `end` has to follow each response.
 */
import type { Repair } from '@qflow/core';
import type { RepairedConnection } from '../wire/repairer.ts';
import { withRowLock } from './locking.ts';
import { parseSql, type Statement } from './statement.ts';
import type { Dialect } from './tokens.ts';

const NO_EFFECT = 'savepoint qflow_repair';
const AUTOCOMMIT_ON = 'set autocommit = 1';
const SERIALIZABLE = 'isolation level serializable';

/** The statements that the proxy sends first, and the text that then takes the place of the caller's. */
export interface Rewritten {
  readonly own: readonly string[];
  readonly sql: string;
}

export class RepairedSession {
  readonly #connection: RepairedConnection;
  readonly #dialect: Dialect;
  /** The transaction that the proxy keeps open, with the number of times that its last write has come. */
  #kept: (Repair['transactions'][number] & { seen: number }) | undefined;
  #isCallerInTransaction: boolean;
  #hasCallerWritten = false;
  #isAutocommitOff: boolean;
  /** Turning it on would have committed, so that waits for the end of the kept transaction. */
  #owesAutocommit = false;

  constructor(connection: RepairedConnection, dialect: Dialect, isAutocommitOff = false) {
    this.#connection = connection;
    this.#dialect = dialect;
    this.#isCallerInTransaction = connection.isInTransaction;
    this.#isAutocommitOff = isAutocommitOff;
  }

  /** The server has an open transaction that the caller does not know of. */
  get hidesTransaction(): boolean {
    return this.#kept !== undefined && !this.#isCallerInTransaction;
  }

  send(sql: string): Rewritten {
    const statements = parseSql(sql, this.#dialect);
    const own: string[] = [];
    const parts = statements.map((statement, place) => {
      const text = sql.slice(place === 0 ? 0 : statement.index, statements[place + 1]?.index);
      own.push(...this.before(statement));
      const replacement = this.follow(statement);
      if (replacement !== undefined) return `${replacement};`;
      return this.#connection.repair()?.locks.includes(statement.shape) ? withRowLock(text, this.#dialect) : text;
    });
    return { own, sql: parts.join('') || sql };
  }

  /** The proxy's own statements ahead of this one. */
  before(statement: Statement): readonly string[] {
    const ofEnd = this.#isComplete ? this.end('commit') : [];
    const { transactions = [], isSerializable } = this.#connection.repair() ?? {};
    const first = this.#kept ? undefined : transactions.find(({ first }) => first === statement.shape);
    const isOpen = this.#kept !== undefined || this.#isCallerInTransaction;
    if (first !== undefined) this.#kept = { ...first, seen: 0 };
    if (isOpen) return ofEnd;
    if (this.#dialect === 'postgres') return first ? [...ofEnd, this.#begin] : ofEnd;
    const begins = first || statement.kind === 'begin' || (this.#isAutocommitOff && hasData(statement));
    const ofLevel = begins && isSerializable ? [`set transaction ${SERIALIZABLE}`] : [];
    return [...ofEnd, ...ofLevel, ...(first ? ['begin'] : [])];
  }

  /** Notes a statement of the caller. Returns the one that the server has to get in its place. */
  follow(statement: Statement): string | undefined {
    const { kind, shape, setting = '' } = statement;
    const { isSerializable } = this.#connection.repair() ?? {};
    if (hasData(statement)) return void this.#followData(statement);
    if (kind === 'housekeeping') {
      if (shape.startsWith('set transaction ') && (this.#kept || isSerializable)) return NO_EFFECT;
      return /autocommit = /.test(setting) ? this.#followAutocommit(/autocommit = (0|off)/.test(setting)) : undefined;
    }
    if (kind === 'rollback' && this.#hasCallerWritten) this.#kept = undefined;
    this.#isCallerInTransaction = kind === 'begin';
    this.#hasCallerWritten = false;
    if (this.#kept) return NO_EFFECT;
    return kind === 'begin' && isSerializable && this.#dialect === 'postgres' ? this.#begin : undefined;
  }

  /** The proxy's own statements once the server has responded to all of the caller's. */
  afterResponse(hasFailed: boolean): readonly string[] {
    if (hasFailed) return this.end('rollback');
    return this.#isComplete ? this.end('commit') : [];
  }

  /** A guest is another caller, whose statements run in the open transaction of this one. */
  setGuest(isGuest: boolean): void {
    this.#kept = isGuest ? { first: '', seen: 0 } : undefined;
    this.#isCallerInTransaction = !isGuest;
    this.#hasCallerWritten = !isGuest;
  }

  /** A caller that has a transaction of its own ends the kept one with that. */
  end(how: 'commit' | 'rollback'): readonly string[] {
    const own = this.hidesTransaction ? [how, ...(this.#owesAutocommit ? [AUTOCOMMIT_ON] : [])] : [];
    this.#kept = undefined;
    this.#owesAutocommit = false;
    return own;
  }

  get #begin(): string {
    return this.#connection.repair()?.isSerializable ? `begin ${SERIALIZABLE}` : 'begin';
  }

  get #isComplete(): boolean {
    return this.#kept !== undefined && this.#kept.seen === this.#kept.last?.occurrence;
  }

  #followData({ kind, shape }: Statement): void {
    this.#isCallerInTransaction ||= this.#isAutocommitOff;
    this.#hasCallerWritten ||= this.#isCallerInTransaction && kind === 'write';
    if (shape === this.#kept?.last?.shape) this.#kept.seen += 1;
  }

  #followAutocommit(isOff: boolean): string | undefined {
    this.#isAutocommitOff = isOff;
    this.#isCallerInTransaction &&= isOff;
    this.#owesAutocommit = !isOff && this.#kept !== undefined;
    return this.#owesAutocommit ? NO_EFFECT : undefined;
  }
}

const hasData = ({ kind }: Statement): boolean => kind === 'read' || kind === 'write';
