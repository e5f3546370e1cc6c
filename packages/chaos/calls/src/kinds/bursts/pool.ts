import { groupsOf, type TracedCall } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { type Call, hasData } from '../../instruments/trace/call.ts';

/** The way in which a request uses a pool. */
export interface PoolUse {
  /** Its first call on a connection. It has no lock there yet, so its duplicates get as far. */
  readonly point: Call;
  /** Its last call there before it takes a second connection, while it may still hold the first. */
  readonly beforeSecond?: Call;
  /** Its first statement on that second connection. */
  readonly second?: Call;
}

const endsTransaction = ({ kind }: Call): boolean => kind === 'commit' || kind === 'rollback';
const isToDatabase = ({ protocol }: Call): boolean =>
  traitsOf(protocol).effect === 'stores' && !traitsOf(protocol).usuallyCaches;

/** Outside a transaction, a connection that is kept looks like a pool that takes turns. Only a burst tells them apart. */
export function poolUseIn(calls: readonly Call[]): PoolUse | undefined {
  const own = calls.filter(({ isOfJob, isOneWay }) => !isOfJob && !isOneWay);
  const changes = groupsOf(own, ({ from, to }) => `${from} ${to}`).flatMap((same) =>
    same.flatMap((call, place) => {
      const { connection } = call;
      const later = same.slice(place + 1);
      if (later.length === 0 || later[0]!.connection === connection) return [];
      if (!call.isInTransaction && !isToDatabase(call)) return [];
      const before = same.slice(0, place).findLastIndex((one) => one.connection !== connection || endsTransaction(one));
      const second = later.find((one) => one.connection === later[0]!.connection && hasData(one)) ?? later[0]!;
      return { point: same[before + 1]!, beforeSecond: call, second };
    }),
  );
  const point = own.find(isToDatabase) ?? own[0];
  return changes.find(({ beforeSecond }) => beforeSecond.isInTransaction) ?? changes[0] ?? (point && { point });
}

/**
 * Whether each connection of a full pool has stopped where its request takes a second one, or waits for the lock of such a request.
 * @param ended the calls since the pool was full
 */
export function isDeadlocked(
  { beforeSecond }: PoolUse,
  pool: readonly number[],
  ended: readonly TracedCall[],
  open: readonly TracedCall[],
): boolean {
  if (beforeSecond === undefined || open.some(({ connection }) => !pool.includes(connection))) return false;
  const idle = pool.filter((one) => !open.some(({ connection }) => connection === one));
  const lastOn = (one: number) => ended.findLast(({ connection }) => connection === one);
  return idle.length > 0 && idle.every((one) => lastOn(one)?.shape === beforeSecond.shape);
}
