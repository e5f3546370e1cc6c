import { type Due, REFUSED, type Workload } from '@qflow/core';
import { type Application, newKey, operationNamed, probeOf, readOf, writeOf } from './application.ts';
import { invariantOf } from './invariant.ts';
import type { ItemOperation } from './operations.ts';
import { recordWarnings, warningsOf } from './outside.ts';
import { settle } from './settle.ts';

export const ITEMS = 'items';
const WRITES_PER_SECOND = 20;
export const TIMEOUT_MS = 3_000;
/** So many items wait between their read and their second write, so that a fault finds some that a cache holds. */
const CACHED_ITEMS = 5;
/** Reads of settled items go to the latest ones, as those of users do. */
const RECENT_ITEMS = 50;
/** One in so many acknowledged writes of a retried operation is sent once more. */
const DUPLICATE_EVERY = 8;

/** Writes items and reads them, in turn. Without an operation it only reads. */
export function items(application: Application): Workload {
  const isReadOnly = application.operations.length === 0;
  return {
    name: ITEMS,
    isReadOnly,
    ratePerSecond: WRITES_PER_SECOND * (isReadOnly ? 1 : 2),
    timeoutMs: TIMEOUT_MS,
    asksNodesAlone: true,
    ...(application.operations.length > 1 && { cycle: 2 * plansOf(application).flat().length }),
    begin: () => (isReadOnly ? () => readOf() : lifecycles(application)),
    probe: () => probeOf(application),
    finalReads: () => [],
    settle: (run, deadlineNs) =>
      settle(application, run, deadlineNs).finally(async () => {
        if (application.hosting.refusesOutside) recordWarnings(run, await warningsOf(application, run.cluster));
      }),
    ...invariantOf(application),
  };
}

/** The writes of the items, in turn. Two of three keys that can be overwritten are. */
const plansOf = (application: Pick<Application, 'operations'>): readonly (readonly ItemOperation[])[] =>
  application.operations.flatMap((operation) => {
    const chain = operation.chain.map((name) => operationNamed(application, name)!);
    return operation.overwrites ? [chain, [...chain, operation], [...chain, operation]] : [chain];
  });

interface Life {
  readonly key: string;
  readonly plan: readonly ItemOperation[];
  /** The number of its writes that are acknowledged. */
  readonly done: number;
  /** An attempt has had an unknown outcome. It may still arrive, and would undo a later write. */
  readonly isUnsure?: boolean;
  readonly isDuplicate?: boolean;
}

/**
 * An item is read once a write is acknowledged, and gets its next write once that shows. After its last write it is left alone, so
 * that no later write hides a wrong value. The requests of one key never overlap with its writes.
 */
export function lifecycles(application: Pick<Application, 'operations'>): (sequence: number) => Due {
  const plans = plansOf(application);
  const unread: Life[] = [];
  const cached: Life[] = [];
  const retries: Life[] = [];
  const settled: Life[] = [];
  let [created, reads, writes, acknowledged] = [0, 0, 0, 0];
  const lastOf = ({ plan, done }: Life): ItemOperation => plan[done - 1]!;

  function write(): Due {
    const life = (writes++ % 2 === 0 ? retries.shift() : undefined) ??
      (cached.length > CACHED_ITEMS ? cached.shift() : undefined) ?? {
        key: newKey(),
        plan: plans[created++ % plans.length]!,
        done: 0,
      };
    const { name, isRetried, read } = life.plan[life.done]!;
    return {
      ...writeOf(life.key, life.done + 1, name),
      onOutcome(outcome) {
        const isUnsure = life.isUnsure === true || outcome.type === 'info';
        if (outcome.type !== 'ok') {
          if (isRetried && outcome.error !== REFUSED && !life.isDuplicate) retries.push({ ...life, isUnsure });
        } else if (isRetried && !life.isDuplicate && acknowledged++ % DUPLICATE_EVERY === 0) {
          retries.push({ ...life, isDuplicate: true });
        } else if (outcome.exchange?.isUnnamed !== true) {
          const next = { ...life, done: life.done + 1, isDuplicate: false };
          const isOver = isUnsure || next.done === life.plan.length;
          if (read !== undefined) (isOver ? settled : unread).push(next);
          else if (!isOver) cached.push(next);
        }
      },
    };
  }

  function read(): Due {
    const life = unread.shift();
    if (life !== undefined) {
      const { name, effect } = lastOf(life);
      return {
        ...readOf(life.key, name),
        onOutcome: (outcome) =>
          (outcome.type !== 'ok' ? settled : outcome.value === null && effect === 'stored' ? unread : cached).push(
            life,
          ),
      };
    }
    settled.splice(0, settled.length - RECENT_ITEMS);
    // Every other read goes to the newest item, which no cache holds yet.
    const old = settled.at(reads++ % 2 === 0 ? -1 : (reads * 7) % settled.length);
    return old === undefined ? write() : readOf(old.key, lastOf(old).name);
  }

  return (sequence) => (sequence % 2 === 0 ? write() : read());
}
