import { callers, isOfProject } from '../hooks/callers.ts';
import { onLoad } from '../hooks/commonjs.ts';
import { onSource } from '../hooks/esm.ts';
import type { Internal } from '../hooks/wrap.ts';
import type { Served } from '../pause/state.ts';
import { settings } from '../tool/settings.ts';
import { type Callers, forgetCallers, takeCallers } from './callers.ts';
import { type CaseRequest, caseRequest } from './case-request.ts';
import { type Control, controlIn, sqlOf } from './control.ts';
import { checkLocks, checkStatement, isAnyOffered, noteLocks, watchInvocation } from './hidden.ts';
import { watchCallbacksOf } from './joining.ts';
import { noteSettings } from './settings.ts';
import { endTransaction, isInSharedCase, openTransactions, sharedTransactions } from './sharing.ts';
import { type Driver, TestTransaction } from './test-transaction.ts';

const functionsThatBegan = new WeakMap<TestTransaction, readonly NodeJS.CallSite[]>();
/** By client. The late work of a case must not reach the test's connection after its pause either. */
const lastTransactions = new WeakMap<object, TestTransaction>();

/** For each invocation that the tool hears of. */
export function beforeInvocation(served: Served, isFunction: boolean): void {
  watchInvocation(served, isFunction);
  forgetCallers();
  checkLocks();
  for (const transaction of openTransactions.values()) functionsThatBegan.get(transaction)!.forEach(watchCallbacksOf);
}

const TRACERS =
  /^node:|\/node_modules\/(@opentelemetry|@sentry|dd-trace|newrelic|jest-mock|@vitest\/spy|tinyspy|sinon)\//;
/** Another library may run the queries of one transaction in turn, as Kysely does. No two requests would meet, and each race would pass. */
const KNOWN_LIBRARIES = /\/node_modules\/(pg-pool|knex|sequelize|typeorm|@?slonik)\//;

/** The file that has called `query`. */
const sender = (): string => callers(24).find((file) => !TRACERS.test(file)) ?? '';

/** pg-transactional-tests puts the BEGIN or the savepoint of a test off until the first write, which may be that of a request. */
const mayBePutOff = (): boolean => sender().includes('/node_modules/pg-transactional-tests/');

/** Undefined for a BEGIN of the application, or of a library whose transactions the adapter cannot share. */
function callersOfBegin(): Callers {
  if (mayBePutOff()) return [];
  if (isAnyOffered()) return undefined;
  const file = sender();
  return isOfProject(file) || KNOWN_LIBRARIES.test(file) ? takeCallers() : undefined;
}

/** The server tells when a transaction ends, in whichever way. */
function follow(client: Internal, driver: Driver): void {
  const functions = callersOfBegin();
  const { stores } = settings.tests;
  const store =
    stores.find(({ proxiedPort }) => proxiedPort === client.connection?.stream?.remotePort) ??
    stores.find(({ protocol }) => protocol === 'postgres');
  if (functions === undefined || store === undefined) return;
  const transaction = new TestTransaction(client, driver, store.name);
  openTransactions.set(client, transaction);
  lastTransactions.set(client, transaction);
  functionsThatBegan.set(transaction, functions);

  let lastTag = '';
  let hasBegun = false;
  const listeners = {
    commandComplete({ text }: { text: string }) {
      lastTag = text;
      hasBegun ||= /^(BEGIN|START)/.test(text);
    },
    readyForQuery({ status }: { status: string }) {
      if (status === 'I' && hasBegun && !transaction.isSuspended) end(lastTag === 'COMMIT');
    },
    end: () => end(false),
  };
  function end(isCommitted: boolean): void {
    for (const [event, listener] of Object.entries(listeners)) client.connection.off(event, listener);
    if (openTransactions.get(client) === transaction) endTransaction(transaction, isCommitted);
  }
  for (const [event, listener] of Object.entries(listeners)) client.connection.prependListener(event, listener);
}

/** Sends a query between two steps of the adapter, and answers by promise or by callback, as its caller expects. */
function between(
  send: (...args: unknown[]) => Internal,
  args: Internal[],
  before: () => unknown,
  after: () => unknown,
) {
  const callback = args.find((one) => typeof one === 'function');
  async function run(): Promise<unknown> {
    await before();
    const result = await send(...args.filter((one) => one !== callback));
    await after();
    return result;
  }
  if (callback === undefined) return run();
  return void run().then((result) => callback(null, result), callback);
}

function sendForTest(transaction: TestTransaction, send: Internal, args: Internal[], control: Control | undefined) {
  const { kind, name = '' } = control ?? {};
  // Work in the background has begun this transaction, and ends it during a pause.
  if (transaction.isSuspended && (kind === 'commit' || kind === 'rollback')) endTransaction(transaction, true);
  // Only a pause needs the rows of a test committed.
  if (kind === undefined || settings.tests.isObserving || transaction.isSuspended) return send(...args);
  // The savepoints of the application end before the next pause.
  if (isAnyOffered() && !mayBePutOff()) return send(...args);
  const nothing = () => undefined;
  if (kind === 'savepoint') return between(send, args, () => transaction.beforeSavepoint(name), nothing);
  if (kind === 'release') return between(send, args, nothing, () => transaction.afterRelease(name));
  if (kind === 'rollback-to') return between(send, args, nothing, () => transaction.afterRollbackTo(name));
  return send(...args);
}

function noteInCase({ clientsInTransaction }: CaseRequest, client: unknown, control: Control | undefined): void {
  if (control?.kind === 'begin') clientsInTransaction.add(client);
  if (control?.kind === 'commit' || control?.kind === 'rollback') clientsInTransaction.delete(client);
}

export function hookPg(): void {
  onLoad(/^pg\/lib\/client\.js$/, ({ exports: { prototype } }, { wrap }) => {
    const { connect, query: send } = prototype;
    wrap(prototype, 'query', (proceed, args, client) => {
      const request = caseRequest();
      const last = lastTransactions.get(client);
      if (request && last && (sharedTransactions().includes(last) || request.hasUsed(last)))
        return request.connectionFor(last).query(...args);

      const sql = sqlOf(args);
      const control = controlIn(sql);
      if (request !== undefined) noteInCase(request, client, control);
      else noteSettings(sql, args);
      if (control?.kind === 'begin' && !request && !openTransactions.has(client)) {
        follow(client, driver);
        noteLocks(openTransactions.get(client), sql);
        return proceed(...args);
      }
      const transaction = openTransactions.get(client);
      if (transaction === undefined) return proceed(...args);
      noteLocks(transaction, sql);
      checkStatement(client, sql, control);
      return sendForTest(transaction, proceed, args, control);
    });
    const { query } = prototype;
    const driver: Driver = {
      connect: (client) => connect.call(client),
      query: (client, ...args) => query.apply(client, args),
      send: (client, given) => send.call(client, given),
    };
  });

  // That library sends the queries of all clients one after the other, so no two requests would meet.
  const url = /\/node_modules\/pg-transactional-tests\/dist\/index\.js$/;
  onSource({ url, find: /state\.queryPromise(?=\.then\()/, put: 'HOOK($&)' }, (_, queue) =>
    isInSharedCase() ? Promise.resolve() : queue,
  );
}
