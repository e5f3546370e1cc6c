/**
 * The open transaction of a test, on a client of pg.
 *
 * Other connections cannot see its rows. So before a pause the adapter commits it, and afterwards begins it again, with the same
 * savepoints. The tool keeps a mark of the rows before that commit, and restores it when the test rolls back.
 *
 * A suite may insert shared rows, and then roll each test back to a savepoint. So the rows before each savepoint are committed
 * too, and those after it get a mark of their own.
 */
import type { Internal } from '../hooks/wrap.ts';
import { tell } from '../tool/channel.ts';
import { queryOfSettings, queryToApply, type Setting } from './settings.ts';

/** The methods of pg, without the patches of the tests. */
export interface Driver {
  connect(client: Internal): Promise<unknown>;
  /** Passes the hook of the adapter. */
  query(client: Internal, ...args: unknown[]): Internal;
  /** Goes straight to the connection. */
  send(client: Internal, query: unknown): Promise<Internal>;
}

/** The transaction, or one of its savepoints. */
interface Level {
  readonly savepoint: string;
  /** The rows before it could not be committed. */
  readonly isBlocked: boolean;
  marks: number[];
}

/** The tool could neither read such a table nor undo its change. A table that the transaction has created is no obstacle. */
const LOCKED_TABLES = `select from pg_locks join pg_type on typrelid = relation
  where pid = pg_backend_pid() and mode = 'AccessExclusiveLock' and age(pg_type.xmin) > 0`;
const STATE = `select txid_current_if_assigned()::text, current_setting('transaction_isolation')`;

export const restore = (marks: readonly number[]): void => {
  for (const mark of marks.toSorted((one, other) => other - one)) tell('restore', { mark });
};

const marksOf = (levels: readonly Level[]): number[] => levels.flatMap(({ marks }) => marks);

export class TestTransaction {
  readonly client: Internal;
  readonly driver: Driver;
  /** Of its connection, at the last `inspect`. */
  settings: readonly Setting[] = [];
  /** The adapter has committed it, and has not begun it again. */
  isSuspended = false;
  readonly #store: string;
  readonly #levels: Level[] = [{ savepoint: '', isBlocked: false, marks: [] }];
  #isolation = '';
  #hasWritten = false;

  constructor(client: Internal, driver: Driver, store: string) {
    this.client = client;
    this.driver = driver;
    this.#store = store;
  }

  get marks(): readonly number[] {
    return marksOf(this.#levels);
  }

  async locksTables(): Promise<boolean> {
    return (await this.#send(LOCKED_TABLES)).rowCount > 0;
  }

  /** Reads all that `mark`, `suspend` and `resume` need. False: a commit would fail, or could not be undone. */
  async inspect(): Promise<boolean> {
    if (this.#levels.some(({ isBlocked }) => isBlocked)) return false;
    try {
      const [[id, isolation]] = (await this.#send({ text: STATE, rowMode: 'array' })).rows;
      this.#hasWritten = id !== null;
      this.#isolation = isolation;
      this.settings = (await this.#send(queryOfSettings())).rows;
      if (!this.#hasWritten) return true;
      await this.#checkConstraints();
      return !(await this.locksTables());
    } catch {
      return false;
    }
  }

  mark(): void {
    const { marks } = this.#levels.at(-1)!;
    if (this.#hasWritten && marks.length === 0) marks.push(tell('mark', { store: this.#store }).mark);
  }

  async suspend(): Promise<void> {
    this.isSuspended = true;
    await this.#send('commit');
  }

  async resume(): Promise<void> {
    await this.#send(`begin isolation level ${this.#isolation}`);
    this.isSuspended = false;
    await this.#send(queryToApply(this.settings, 'transaction'));
    for (const { savepoint } of this.#levels.slice(1)) await this.#send(`savepoint ${savepoint}`);
  }

  async beforeSavepoint(savepoint: string): Promise<void> {
    const isBlocked = !(await this.inspect());
    if (!isBlocked && this.#hasWritten) {
      this.mark();
      await this.suspend();
      await this.resume();
    }
    this.#levels.push({ savepoint, isBlocked, marks: [] });
  }

  afterRelease(savepoint: string): void {
    const marks = marksOf(this.#popFrom(savepoint));
    this.#levels.at(-1)!.marks.push(...marks);
  }

  async afterRollbackTo(savepoint: string): Promise<void> {
    const levels = this.#popFrom(savepoint);
    if (levels.length === 0) return;
    this.#levels.push({ ...levels[0]!, marks: [] });
    if (marksOf(levels).length === 0) return;
    // An old snapshot would still show the rows that the tool removes.
    await this.suspend();
    restore(marksOf(levels));
    await this.resume();
  }

  #popFrom(savepoint: string): readonly Level[] {
    const position = this.#levels.findLastIndex((level) => level.savepoint === savepoint);
    return position < 1 ? [] : this.#levels.splice(position);
  }

  /** @throws Error where a deferred constraint would refuse the commit */
  async #checkConstraints(): Promise<void> {
    await this.#send('savepoint qflow_chaos');
    try {
      await this.#send('set constraints all immediate');
    } finally {
      await this.#send('rollback to savepoint qflow_chaos; release savepoint qflow_chaos');
    }
  }

  #send(query: unknown): Promise<Internal> {
    return this.driver.send(this.client, query);
  }
}
