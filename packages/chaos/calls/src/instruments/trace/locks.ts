import { traitsOf } from '@qflow/protocols';
import { uniqBy } from 'es-toolkit';
import { type Call, plainTable } from './call.ts';

/** The table in which a statement locks rows that were there before. */
export function tableLockedBy({ shape, touches: [table], protocol, isEmpty }: Call): string | undefined {
  const locks = /^(update|delete) | for (no key )?update\b/.test(shape) && traitsOf(protocol).hasTransactions;
  return locks && !isEmpty && table !== undefined ? plainTable(table) : undefined;
}

/** The calls of each transaction. */
export function transactionsIn(calls: readonly Call[]): readonly (readonly Call[])[] {
  return [...new Set(calls.map(({ connection }) => connection))].flatMap((own) => {
    const all: Call[][] = [[]];
    for (const call of calls.filter(({ connection }) => connection === own)) {
      if (call.isInTransaction) all.at(-1)!.push(call);
      else all.push([]);
    }
    return all.filter(({ length }) => length > 0);
  });
}

/** The first call that locks each table, in their order. */
export function firstLocksIn(transaction: readonly Call[]) {
  const locks = transaction.flatMap((lock) => {
    const table = tableLockedBy(lock);
    return table === undefined ? [] : { table, lock };
  });
  return uniqBy(locks, ({ table }) => table);
}

/** For each transaction, the tables that it locks, in their order. */
export const lockOrdersIn = (calls: readonly Call[]): readonly (readonly string[])[] =>
  transactionsIn(calls).map((one) => firstLocksIn(one).map(({ table }) => table));

/** Whether one order goes on from the lock at this place to a table that another order locks earlier. */
export const isCrossedAt = (
  order: readonly string[],
  place: number,
  others: ReturnType<typeof lockOrdersIn>,
): boolean =>
  others.some((other) => {
    const earlier = other.slice(0, Math.max(0, other.indexOf(order[place]!)));
    return order.slice(place + 1).some((table) => earlier.includes(table));
  });

/** The calls after which a transaction holds a lock that the other entry needs, and still needs one that the other takes first. */
export function callsBetweenLocks(own: readonly Call[], other: readonly Call[]): readonly Call[] {
  const others = lockOrdersIn(other);
  return transactionsIn(own).flatMap((transaction) => {
    const locks = firstLocksIn(transaction);
    const order = locks.map(({ table }) => table);
    return locks.filter((_, place) => isCrossedAt(order, place, others)).map(({ lock }) => lock);
  });
}
