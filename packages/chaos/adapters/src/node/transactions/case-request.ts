import { AsyncLocalStorage } from 'node:async_hooks';
import type { Internal } from '../hooks/wrap.ts';
import { type Served, serving } from '../pause/state.ts';
import { OwnConnection } from './own-connection.ts';
import type { TestTransaction } from './test-transaction.ts';

interface Loan {
  readonly ofTest: TestTransaction;
  readonly connection: OwnConnection;
  client?: Internal;
  users: number;
}

const connectionsOfWork = new AsyncLocalStorage<{
  readonly request: CaseRequest;
  readonly connections: ReadonlyMap<TestTransaction, OwnConnection>;
}>();
const requests = new WeakMap<Served, CaseRequest>();

/** The request of a case that the present code serves. */
export function caseRequest(): CaseRequest | undefined {
  const served = serving.getStore();
  if (!served?.isOfCase) return undefined;
  if (!requests.has(served)) requests.set(served, new CaseRequest());
  return requests.get(served);
}

/** All that one request of a case has in place of the connections of its test. */
export class CaseRequest {
  /** Stands for the open transaction that the adapter has begun for it. */
  transaction: object | undefined;
  /** The clients on which it has an open transaction, also those of a pool. */
  readonly clientsInTransaction = new Set<Internal>();
  readonly #connections = new Map<TestTransaction, OwnConnection>();
  /** In place of the connections of a pool. */
  readonly #loans: Loan[] = [];

  hasUsed(ofTest: TestTransaction): boolean {
    return this.#connections.has(ofTest);
  }

  connectionFor(ofTest: TestTransaction): OwnConnection {
    const work = connectionsOfWork.getStore();
    if (work?.request === this && work.connections.has(ofTest)) return work.connections.get(ofTest)!;
    if (!this.hasUsed(ofTest)) this.#connections.set(ofTest, this.#connect(ofTest));
    return this.#connections.get(ofTest)!;
  }

  /** Gives a client of pg. With a pool of one connection, an application may send even its savepoints through the pool. */
  borrow(ofTest: TestTransaction): Internal {
    const loans = this.#loans.filter((one) => one.ofTest === ofTest);
    let loan = loans.find(({ connection, users }) => connection.isInSavepoint || users === 0);
    if (loan === undefined) {
      loan = { ofTest, connection: this.#connect(ofTest), users: 0 };
      this.#loans.push(loan);
    }
    loan.users += 1;
    loan.client = loan.connection.client;
    return loan.client;
  }

  /** Returns false if the request has not borrowed this client. */
  giveBack(client: Internal): boolean {
    const loan = this.#loans.find((one) => one.client === client);
    if (loan !== undefined) loan.users -= 1;
    return loan !== undefined;
  }

  /** Runs the work in one transaction on each of its connections, unless it has an open one. */
  async inTransaction(ofTest: readonly TestTransaction[], work: () => unknown): Promise<unknown> {
    if ([...this.clientsInTransaction].some((client) => !client._ending)) return work();
    const sendToAll = (sql: string) => Promise.all(ofTest.map((one) => this.connectionFor(one).query(sql)));
    this.transaction = {};
    return this.closingOnFailure(ofTest, async () => {
      await sendToAll('BEGIN');
      const result = await work();
      await sendToAll('COMMIT');
      this.transaction = undefined;
      return result;
    });
  }

  /**
   * Surrounds the work of a transaction. A failure rolls that back, and closes its connections, as a library does. Queries that
   * the work has begun side by side may still go on, and would otherwise commit by themselves, or begin another transaction.
   */
  async closingOnFailure(ofTest: readonly TestTransaction[], work: () => unknown): Promise<unknown> {
    const connections = new Map(ofTest.map((one) => [one, this.connectionFor(one)]));
    try {
      return await connectionsOfWork.run({ request: this, connections }, work);
    } catch (error) {
      for (const [one, connection] of connections) {
        await connection.close();
        this.#connections.set(one, this.#connect(one));
      }
      this.transaction = undefined;
      throw error;
    }
  }

  #connect(ofTest: TestTransaction): OwnConnection {
    return new OwnConnection(ofTest, (hasBegun) => (this.transaction = hasBegun ? {} : undefined));
  }
}
