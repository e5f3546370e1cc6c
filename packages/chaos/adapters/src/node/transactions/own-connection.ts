/**
 * The connection that a request of a case gets in place of the test's.
 *
 * Inside the test's transaction, an application nests its own as a savepoint. Here no transaction surrounds it. So the outermost
 * SAVEPOINT becomes BEGIN, its RELEASE becomes COMMIT, and the ROLLBACK TO it becomes ROLLBACK. Any other statement is sent as it is.
 */
import type { Internal } from '../hooks/wrap.ts';
import { atReset } from '../pause/state.ts';
import { type Control, controlIn, sqlOf } from './control.ts';
import { queryToApply } from './settings.ts';
import type { TestTransaction } from './test-transaction.ts';

const ignore = () => {};

/** A new client with the login, the parsers and the settings of the test's. It ends with the case. */
function copyClient({ client, driver, settings }: TestTransaction): Internal {
  const { connectionParameters, password, binary, _types } = client;
  const copy = new client.constructor({ ...connectionParameters, password, binary });
  copy._types = _types;
  // The queries of the request get each error too. The test's client must not hear of it.
  copy.on('error', ignore);
  driver.connect(copy).catch(ignore);
  driver.send(copy, queryToApply(settings, 'session')).catch(ignore);
  atReset(() => copy.end().catch(ignore));
  return copy;
}

export class OwnConnection {
  readonly #transaction: TestTransaction;
  readonly #onBoundary: (hasBegun: boolean) => void;
  #client: Internal;
  #isClosed = false;
  /** The request has sent a BEGIN itself. */
  #hasBegun = false;
  /** Otherwise the first of these stands for the transaction. */
  readonly #savepoints: string[] = [];

  /** @param onBoundary hears when a savepoint begins or ends a transaction */
  constructor(transaction: TestTransaction, onBoundary: (hasBegun: boolean) => void) {
    this.#transaction = transaction;
    this.#onBoundary = onBoundary;
  }

  get isInSavepoint(): boolean {
    return this.#savepoints.length > 0;
  }

  /** Its client of pg, whose queries pass here. */
  get client(): Internal {
    // Between transactions, a pool would replace a broken connection.
    if (!this.#client?._queryable && !this.#hasBegun && !this.isInSavepoint && !this.#isClosed) {
      this.#client = copyClient(this.#transaction);
      this.#client.query = (...args: unknown[]) => this.query(...args);
    }
    return this.#client;
  }

  /** Takes the arguments of `client.query`. */
  query(...args: Internal[]): Internal {
    const { client } = this;
    const { driver } = this.#transaction;
    const control = controlIn(sqlOf(args));
    const replaced = control && this.#replacementOf(control);
    if (replaced === undefined) return driver.query(client, ...args);
    const [first, ...rest] = args;
    const text = replaced + control!.rest;
    return driver.query(client, typeof first === 'string' ? text : { ...first, name: undefined, text }, ...rest);
  }

  /** Rolls back. Each later query fails. */
  async close(): Promise<void> {
    if (this.#client === undefined) return;
    this.#isClosed = true;
    await this.#transaction.driver.send(this.#client, 'ROLLBACK').catch(ignore);
    this.#client.end().catch(ignore);
  }

  #replacementOf({ kind, name }: Control): string | undefined {
    const savepoints = this.#savepoints;
    if (kind === 'begin' || kind === 'commit' || kind === 'rollback') {
      this.#hasBegun = kind === 'begin' && savepoints.length === 0;
      return undefined;
    }
    if (this.#hasBegun) return undefined;
    if (kind === 'savepoint') {
      if (savepoints.push(name) > 1) return undefined;
      this.#onBoundary(true);
      return 'BEGIN';
    }
    // Some libraries release a savepoint after the rollback to it.
    if (savepoints.length === 0) return 'SELECT 1';

    // A counter that concurrent requests share gives wrong names, so an unknown one stands for the innermost savepoint.
    const position = savepoints.includes(name) ? savepoints.lastIndexOf(name) : savepoints.length - 1;
    const [own] = savepoints.splice(position);
    if (position === 0) {
      this.#onBoundary(false);
      return kind === 'release' ? 'COMMIT' : 'ROLLBACK';
    }
    if (kind === 'release') return `RELEASE SAVEPOINT ${own}`;
    savepoints.push(own!);
    return `ROLLBACK TO SAVEPOINT ${own}`;
  }
}
