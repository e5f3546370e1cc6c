import * as checkers from '@qflow/checkers';
import { DEFAULT_ISOLATION, type Experiment, hasSnapshots, type Target, workloads } from '@qflow/core';
import { blocksTrue } from './checks/blocks-true.ts';
import { asRead } from './checks/deliveries.ts';
import { documentsMerged } from './checks/documents-merged.ts';
import { fifoOrder } from './checks/fifo-order.ts';

export type Promising = Pick<Target, 'name' | 'workloads' | 'promises' | 'timeoutMs'>;

/** A workload with the checks that hold it to a target's promises. */
export type Load = Pick<Experiment, 'workload' | 'checks' | 'notPromised' | 'missingKey'>;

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

const atLevel = (make: typeof checkers.listAppend, { promises }: Promising): checkers.Checker =>
  hinted(
    make({ level: promises?.isolation ?? DEFAULT_ISOLATION, budget }),
    promises?.isolation,
    'this level is a default: promises.isolation changes it',
  );

export const needingSnapshots = ({ name, promises }: Promising): Pick<Load, 'notPromised' | 'missingKey'> =>
  hasSnapshots(promises?.isolation)
    ? {}
    : {
        notPromised: `Its question takes snapshot-isolation or more, and target "${name}" promises ${promises?.isolation}.`,
        missingKey: 'promises.isolation: snapshot-isolation',
      };

/** A client that was written for the workload `transactions` gets that one. */
function orTransactions(target: Promising, name: 'list-append' | 'transfers'): Load['workload'] {
  if (target.workloads.includes(name) || !target.workloads.includes('transactions')) return workloads[name]();
  const mix = name === 'transfers' ? { txn: 0, transfer: 0.7, read: 0.3 } : { txn: 1, transfer: 0, read: 0 };
  return workloads.transactions({ mix, burst: 4 });
}

export const lists = (target: Promising): Load => ({
  workload: orTransactions(target, 'list-append'),
  checks: [atLevel(checkers.listAppend, target), checkers.allOrNothing()],
});

export const registers = (target: Promising): Load => ({
  workload: workloads['rw-register'](),
  checks: [atLevel(checkers.rwRegister, target)],
});

export const forks = (target: Promising): Load => ({
  workload: workloads['long-fork'](),
  checks: [checkers.longFork({ budget })],
  ...needingSnapshots(target),
});

export const bank = (target: Promising): Load => ({
  workload: orTransactions(target, 'transfers'),
  checks: [checkers.bank({ total: BANK_TOTAL })],
  ...needingSnapshots(target),
});

/** Holders stall beyond their leases. */
export const expiringLocks = ({ promises }: Promising): Load => ({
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
export const heldLocks = ({ promises }: Promising): Load => ({
  workload: workloads.leases({ locks: 8, leaseMs: 15_000, stallMs: 6_000, stalls: 0.3 }),
  checks: [
    checkers.mutualExclusion(),
    ...(promises?.fencing === true ? [checkers.fencing({ checksTokens: true })] : []),
  ],
});

/** No consumer runs under faults, so no timed-out dequeue can excuse a loss or a wrong order. */
export function published(
  target: Promising,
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

export const consumed = ({ promises }: Promising): Load => ({
  workload: workloads['message-queue']({ dequeues: 0.45, ratePerSecond: 40, burst: 4 }),
  checks: [checkers.totalQueue({ mayDuplicate: promises?.delivery !== 'exactly-once', ordered: false })],
});

export const counter = (): Load => ({ workload: workloads.increments(), checks: [checkers.counterBounds()] });

export const ids = (): Load => ({ workload: workloads['unique-ids'](), checks: [checkers.uniqueIdentifiers()] });

const documents = (): Load => ({
  workload: workloads.documents({ documents: 3, ratePerSecond: 30, register: null }),
  checks: [documentsMerged()],
});

export const content = (): Load => ({
  workload: workloads.blocks({
    blocks: 3,
    blockBytes: 4_096,
    ratePerSecond: 15,
    readShare: 0.5,
    grows: true,
    register: null,
  }),
  checks: [blocksTrue()],
});

const BROADCAST_HINT = 'this is a default: promises.broadcast changes it';

/** None where events may be lost. */
export const eventsArrive = ({ promises }: Promising): Load['checks'] =>
  promises?.broadcast === 'best-effort'
    ? []
    : [hinted(asRead(checkers.deliveredToAll()), promises?.broadcast, BROADCAST_HINT)];

/** None where events may come in any order. */
export function eventsInOrder({ promises }: Promising): Load['checks'] {
  const { broadcast = 'causal' } = promises ?? {};
  if (broadcast === 'fifo') return [asRead(fifoOrder())];
  return broadcast === 'causal' ? [hinted(asRead(checkers.causalOrder()), promises?.broadcast, BROADCAST_HINT)] : [];
}

const events = (target: Promising): Load => ({ workload: workloads.broadcast(), checks: eventsArrive(target) });

/**
 * For an experiment that any load can answer: the target's first load in which each node works by itself, if the target does not serve
 * the written one.
 */
export function loadInPlaceOf(written: string, target: Promising): (Load & Pick<Experiment, 'answeredBy'>) | undefined {
  if (target.workloads.includes(written)) return undefined;
  const load = [documents(), content(), events(target)].find((one) => one.checks.length > 0 && isServedBy(target, one));
  return load && { ...load, answeredBy: load.checks.map(({ name }) => name) };
}

export const isServedBy = ({ workloads: served }: Promising, { workload, notPromised }: Load): boolean =>
  served.includes(workload.name) && notPromised === undefined;

/** The loads of a target, beside registers and sets, that hold under any tolerated fault. The first shows lost data best. */
export const loadsOf = (target: Promising): readonly Load[] =>
  [lists, published, counter, ids, bank, consumed, heldLocks]
    .map((load) => load(target))
    .filter((load) => isServedBy(target, load));
