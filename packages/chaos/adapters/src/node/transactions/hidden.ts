/**
 * While the tests are observed, finds the invocations whose own transaction cannot be seen inside that of the test.
 *
 * An application may leave out its BEGIN where a transaction is open already. A case would then commit each statement by itself,
 * and blame the application for it. These statements outside of any visible transaction raise that doubt:
 *
 * - one that has a meaning only inside a transaction, such as SELECT FOR UPDATE;
 * - one that follows a write of a function, whose real caller may pass a transaction as the test does;
 * - one that follows a write, and passes a wrapper of the tests that has never sent a savepoint. That wrapper may drop each BEGIN.
 */
import { callSites, isOfProject } from '../hooks/callers.ts';
import { fileOf, isTestCode } from '../hooks/sources.ts';
import type { Served } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';
import { settings } from '../tool/settings.ts';
import type { Control } from './control.ts';
import { openTransactions } from './sharing.ts';

const NEEDS_TRANSACTION =
  /\bfor\s+(?:no\s+key\s+|key\s+)?(?:update|share)\b|\bpg_(?:try_)?advisory_xact_lock|^lock\b|^set\s+local\b/i;
const WRITES = /^(?:insert|update|delete|merge)\b/i;

interface Offered {
  readonly served: Served;
  readonly isFunction: boolean;
  /** The number of its visible transactions that are open. */
  depth: number;
  hasWritten: boolean;
  isDeclined: boolean;
}

let last: Offered | undefined;
let hasSeenSavepoint = false;

/** The clients whose library begins its transactions anew in cases, although it shows none in the test. */
export const withKnownBoundaries = new WeakSet<object>();

const offered = (): Offered | undefined => (last?.served.isOver === false ? last : undefined);

export const isAnyOffered = (): boolean => offered() !== undefined;

/** For each invocation that the tool hears of. */
export function watchInvocation(served: Served, isFunction: boolean): void {
  last = { served, isFunction, depth: 0, hasWritten: false, isDeclined: false };
}

/** Counts the work as one visible transaction of the present invocation. */
export async function asVisibleTransaction(work: () => unknown): Promise<unknown> {
  const invocation = offered();
  if (invocation) invocation.depth += 1;
  try {
    return await work();
  } finally {
    if (invocation) invocation.depth -= 1;
  }
}

/** For each statement in a transaction of the test. */
export function checkStatement(client: object, sql: string, control: Control | undefined): void {
  const invocation = offered();
  if (!settings.tests.isObserving || invocation === undefined || invocation.isDeclined) return;
  if (control?.kind === 'savepoint' || control?.kind === 'begin') {
    hasSeenSavepoint = true;
    invocation.depth += 1;
  } else if (control !== undefined) {
    invocation.depth = Math.max(0, invocation.depth - 1);
  } else if (invocation.depth === 0) {
    const isCallersAffair = invocation.isFunction && invocation.hasWritten;
    // A write may lock the rows that it changes, as a queue does with SKIP LOCKED.
    const isLocking = NEEDS_TRANSACTION.test(sql) && !/^(?:with|insert|update|delete|merge)\b/i.test(sql);
    const isExcused = withKnownBoundaries.has(client) && !invocation.isFunction;
    invocation.isDeclined =
      isCallersAffair ||
      (isLocking && !isExcused) ||
      (invocation.hasWritten && !hasSeenSavepoint && isWrappedByTests());
    invocation.hasWritten ||= WRITES.test(sql);
    if (invocation.isDeclined) tell('decline', { cause: 'hidden-transaction' });
  }
}

/** Whether the application has called code of the tests, which has sent the present statement. */
function isWrappedByTests(): boolean {
  const files = callSites(30)
    .filter((site) => !site.isAsync())
    .map(fileOf)
    .filter(isOfProject);
  return files.some((file, at) => isTestCode(file) && files.slice(at + 1).some((caller) => !isTestCode(caller)));
}

/** The transactions that have run a statement which may lock a whole table. */
const mayLockTables = new WeakSet<object>();

export function noteLocks(transaction: object | undefined, sql: string): void {
  if (transaction && /(?:^|;)\s*(?:truncate|alter|drop|lock)\b/i.test(sql)) mayLockTables.add(transaction);
}

/** Tells in the observed run what a pause would find. The answer comes before that to the first statement of the invocation. */
export function checkLocks(): void {
  if (!settings.tests.isObserving) return;
  for (const transaction of openTransactions.values()) {
    if (!mayLockTables.has(transaction)) continue;
    void transaction.locksTables().then(
      (isLocked) => isLocked && tell('decline', { cause: 'transaction' }),
      () => undefined,
    );
  }
}
