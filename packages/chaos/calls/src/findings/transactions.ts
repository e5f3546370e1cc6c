import { type CallStep, hasCall } from '../cases/steps.ts';
import { type Call, isAmong, mainTableOf } from '../instruments/trace/call.ts';
import type { Occurrence } from './occurrence.ts';
import { harmfulFailureIn, writesAny, wrongRowsIn } from './wrong-rows.ts';

// A request may have a lock or a transaction, and still write outside it. Its connections show that.

/** A lock on rows that has ended before the write that needs it. */
export interface ReleasedLock {
  readonly lock: CallStep;
  /** The commit or the rollback. Absent: the lock was taken outside a transaction. */
  readonly release: CallStep | undefined;
  readonly write: CallStep;
}

export const locksRows = ({ kind, shape }: Call): boolean => kind === 'read' && / for (no key )?update\b/.test(shape);

export function releasedLockIn(occurrence: Occurrence): ReleasedLock | undefined {
  const { staleRead } = occurrence;
  const steps = occurrence.steps.filter(hasCall);
  const damage = wrongRowsIn(occurrence);
  for (const lock of steps.filter(({ call }) => locksRows(call) && !call.isEmpty && call.outcome === 'ok')) {
    // A read that is stale before the lock begins would stay so under a longer lock.
    if (staleRead?.lane === lock.lane && steps.indexOf(staleRead) < steps.indexOf(lock)) continue;
    const table = mainTableOf(lock.call);
    const locksTable = ({ call }: CallStep): boolean => locksRows(call) && isAmong(table, call.touches);
    const end = steps
      .slice(steps.indexOf(lock))
      .find(({ call }) => call.connection === lock.call.connection && !call.isInTransaction);
    if (end === undefined || (end !== lock && !['commit', 'rollback'].includes(end.call.kind))) continue;

    const later = steps.slice(steps.indexOf(end) + 1);
    const own = later.filter(({ lane }) => lane === lock.lane);
    const write = own.find(({ call }) => call.kind === 'write' && writesAny(call, [...damage, { table }]));
    if (write === undefined || own.slice(0, own.indexOf(write)).some(locksTable)) continue;
    // The lock would have stopped only a request that needs the same table before this one has finished.
    const meanwhile = later.slice(0, later.indexOf(own.at(-1)!)).filter(({ lane }) => lane !== lock.lane);
    if (meanwhile.some((step) => locksTable(step) || writesAny(step.call, [{ table }])))
      return { lock, release: end === lock ? undefined : end, write };
  }
  return undefined;
}

/** The writes that a request has committed on other connections, during the transaction in which a call of its race was refused. */
export function writesBesideTransaction(occurrence: Occurrence): readonly CallStep[] {
  const failed = harmfulFailureIn(occurrence);
  if (failed === undefined) return [];
  const own = occurrence.steps
    .filter(hasCall)
    .filter(({ lane, call }) => lane === failed.lane && call.to === failed.call.to && !call.isOfJob);
  const earlier = own.slice(0, own.indexOf(failed));
  const isBeside = ({ call }: CallStep): boolean => call.connection !== failed.call.connection;
  const isOpenAt = (place: number): boolean =>
    earlier.slice(0, place).findLast((step) => !isBeside(step))?.call.isInTransaction === true;
  const writes = earlier.filter(
    (step, place) => isBeside(step) && step.call.kind === 'write' && step.call.isDurable && isOpenAt(place),
  );
  const damage = wrongRowsIn(occurrence);
  return isOpenAt(earlier.length) && writes.some(({ call }) => writesAny(call, damage)) ? writes : [];
}
