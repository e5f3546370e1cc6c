import * as checkers from '@qflow/checkers';
import { type Experiment, type Target, workloads } from '@qflow/core';
import { DEFAULT_ISOLATION, hasSnapshots } from '../operations/transactions.ts';

export type Subject = Pick<Target, 'name' | 'workloads' | 'promises' | 'timeoutMs'>;

/** A workload with the checks that hold it to a target's promises. */
export type Load = Pick<Experiment, 'workload' | 'checks' | 'notPromised'>;

/** Bounds the search, so that a hard history ends as inconclusive. */
const budget = { steps: 10e6 };
const BANK_TOTAL = 400;

/** A failure against a default names the promise that changes it. */
function hinted(checker: checkers.Checker, stated: unknown, hint: string): checkers.Checker {
  if (stated !== undefined) return checker;
  return {
    ...checker,
    check(history) {
      const found = checker.check(history);
      return found.verdict === 'fail' ? { ...found, reason: `${found.reason} (${hint})` } : found;
    },
  };
}

const atLevel = (make: typeof checkers.listAppend, { promises }: Subject): checkers.Checker =>
  hinted(
    make({ level: promises?.isolation ?? DEFAULT_ISOLATION, budget }),
    promises?.isolation,
    'this level is a default: promises.isolation changes it',
  );

export const needingSnapshots = ({ name, promises }: Subject): Pick<Load, 'notPromised'> =>
  hasSnapshots(promises?.isolation)
    ? {}
    : {
        notPromised: `Its question takes snapshot-isolation or more, and target "${name}" promises ${promises?.isolation}.`,
      };

/** A client that was written for the workload `transactions` gets that one. */
function orTransactions(target: Subject, name: 'list-append' | 'transfers'): Load['workload'] {
  if (target.workloads.includes(name) || !target.workloads.includes('transactions')) return workloads[name]();
  const mix = name === 'transfers' ? { txn: 0, transfer: 0.7, read: 0.3 } : { txn: 1, transfer: 0, read: 0 };
  return workloads.transactions({ mix, burst: 4 });
}

export const lists = (target: Subject): Load => ({
  workload: orTransactions(target, 'list-append'),
  checks: [atLevel(checkers.listAppend, target), checkers.allOrNothing()],
});

export const registers = (target: Subject): Load => ({
  workload: workloads['rw-register'](),
  checks: [atLevel(checkers.rwRegister, target)],
});

export const forks = (target: Subject): Load => ({
  workload: workloads['long-fork'](),
  checks: [checkers.longFork({ budget })],
  ...needingSnapshots(target),
});

export const bank = (target: Subject): Load => ({
  workload: orTransactions(target, 'transfers'),
  checks: [checkers.bank({ total: BANK_TOTAL })],
  ...needingSnapshots(target),
});

/** Holders stall beyond their leases. */
export const expiringLocks = ({ promises }: Subject): Load => ({
  workload: workloads.leases(),
  checks: [
    hinted(
      checkers.fencing({ checksTokens: promises?.fencing === true }),
      promises?.fencing,
      'if yours does, set promises.fencing: true',
    ),
    checkers.mutualExclusion(),
  ],
});

/** Holders keep their locks through a fault, well within their leases. */
export const heldLocks = ({ promises }: Subject): Load => ({
  workload: workloads.leases({ locks: 8, leaseMs: 15_000, stallMs: 6_000, stalls: 0.3 }),
  checks: [
    checkers.mutualExclusion(),
    ...(promises?.fencing === true ? [checkers.fencing({ checksTokens: true })] : []),
  ],
});

/** No consumer runs under faults, so no timed-out dequeue can excuse a loss or a wrong order. */
export function published(
  target: Subject,
  options: { readonly retries?: true; readonly timeoutMs?: number } = {},
): Load {
  const { delivery, ordered = false } = target.promises ?? {};
  return {
    workload: workloads[target.workloads.includes('message-log') ? 'message-log' : 'message-queue'](options),
    checks: [
      checkers.totalQueue({ mayDuplicate: delivery !== 'exactly-once', ordered, retries: options.retries === true }),
    ],
  };
}

export const consumed = ({ promises }: Subject): Load => ({
  workload: workloads['message-queue']({ dequeues: 0.45, ratePerSecond: 40, burst: 4 }),
  checks: [checkers.totalQueue({ mayDuplicate: promises?.delivery !== 'exactly-once', ordered: false })],
});

export const counter = (): Load => ({ workload: workloads.increments(), checks: [checkers.counterBounds()] });

export const ids = (): Load => ({ workload: workloads['unique-ids'](), checks: [checkers.uniqueIdentifiers()] });

export const isServedBy = ({ workloads: served }: Subject, { workload, notPromised }: Load): boolean =>
  served.includes(workload.name) && notPromised === undefined;

/** The loads of a target, beside registers and sets, that hold under any tolerated fault. The first shows lost data best. */
export const loadsOf = (target: Subject): readonly Load[] =>
  [lists, published, counter, ids, bank, consumed, heldLocks]
    .map((load) => load(target))
    .filter((load) => isServedBy(target, load));
