/**
 * Lets cases run although the test has handed its open transaction to the application.
 *
 * Two requests on one connection cannot race, and a fault on it would end the test. So for the time of a pause, the adapter commits
 * the test's transaction, and leads the queries of each request to a connection of its own. A library that keeps the state of a
 * transaction in memory gets a copy of that state for each request, through `perRequest`.
 */
import type { Internal } from '../hooks/wrap.ts';
import { caseRequest } from './case-request.ts';
import { restore, type TestTransaction } from './test-transaction.ts';

/** By their clients. */
export const openTransactions = new Map<Internal, TestTransaction>();

let shared: readonly TestTransaction[] = [];
const postponedMarks: number[] = [];
/** A test that has timed out goes on beside the next, whose transaction may hold locks by the time of its rollback. */
const awaited = new WeakSet<TestTransaction>();
const preparations: ((transaction: TestTransaction) => void)[] = [];
const undos: (() => void)[] = [];
const lenders = new Map<object, TestTransaction>();

/** The transactions that the present pause shares. */
export const sharedTransactions = (): readonly TestTransaction[] => shared;

/** Whether the present code serves a case whose test has an open transaction. */
export const isInSharedCase = (): boolean => shared.length > 0 && caseRequest() !== undefined;

/** Runs for each open transaction, at the start of each pause. */
export function beforeSharing(prepare: (transaction: TestTransaction) => void): void {
  preparations.push(prepare);
}

/** False: a transaction cannot be committed, and all are as before. */
export async function shareTransactions(): Promise<boolean> {
  const all = [...openTransactions.values()];
  for (const transaction of all) if (!(await transaction.inspect())) return false;
  for (const transaction of all) transaction.mark();
  shared = all.filter(({ client }) => openTransactions.has(client));
  for (const transaction of shared) {
    await transaction.suspend().catch(() => undefined);
    for (const prepare of preparations) prepare(transaction);
  }
  return true;
}

export async function endSharing(): Promise<void> {
  for (const undo of undos.splice(0).reverse()) undo();
  lenders.clear();
  // The test hears of a broken connection with its next query.
  for (const one of shared) if (openTransactions.get(one.client) === one) await one.resume().catch(() => undefined);
  shared = [];
  restoreWhenFree();
}

export function endTransaction(transaction: TestTransaction, isCommitted: boolean): void {
  const all = [...openTransactions.values()];
  if (transaction.marks.length > 0) for (const younger of all.slice(all.indexOf(transaction) + 1)) awaited.add(younger);
  openTransactions.delete(transaction.client);
  if (!isCommitted) postponedMarks.push(...transaction.marks);
  restoreWhenFree();
}

/** A restore blocks this process, and would wait for the locks of a transaction that the test rolls back next. */
function restoreWhenFree(): void {
  const isFree =
    shared.length === 0 && [...openTransactions.values()].every((one) => one.marks.length === 0 && !awaited.has(one));
  if (isFree) restore(postponedMarks.splice(0));
}

/** During this pause, cases get copies of the test's client in place of the connections of this pool, which may have only that one. */
export function replacePool(pool: object, transaction: TestTransaction): void {
  lenders.set(pool, transaction);
}

/** Takes the test's idle client out of its pool for this pause. The pool would close it after its idle timeout. */
export function keepClient(acquiring: Promise<unknown>, release: (client: Internal) => unknown): void {
  const acquired = acquiring.catch(() => undefined);
  undos.push(() => void acquired.then((client) => client && release(client)));
}

/** Undefined where the pool itself has to serve. */
export function borrowInPlaceOf(pool: object): Internal {
  const transaction = lenders.get(pool);
  return transaction && caseRequest()?.borrow(transaction);
}

/**
 * During this pause, each request of a case has its own value of this property.
 * @param initial gives its first value, and hears whether the adapter has begun a transaction for the request
 * @param lastsFor `transaction`: each such transaction starts with a new value
 */
export function perRequest(
  owner: Internal,
  name: string,
  initial: (isInTransaction: boolean, atStart: unknown) => unknown,
  lastsFor: 'request' | 'transaction' = 'request',
): void {
  const atStart = owner[name];
  const ofTest = { value: atStart };
  const values = new WeakMap<object, { value: unknown }>();
  function slot(): { value: unknown } {
    const request = caseRequest();
    if (request === undefined) return ofTest;
    const key = (lastsFor === 'transaction' && request.transaction) || request;
    if (!values.has(key)) values.set(key, { value: initial(request.transaction !== undefined, atStart) });
    return values.get(key)!;
  }
  const shape = { configurable: true, enumerable: true };
  Object.defineProperty(owner, name, { ...shape, get: () => slot().value, set: (value) => (slot().value = value) });
  undos.push(() => Object.defineProperty(owner, name, { ...shape, writable: true, value: ofTest.value }));
}
