import { type Checker, fail, inconclusive, type Json, type Operation, operations, pass } from '@qflow/checkers';
import { groupBy } from '@qflow/core';

interface Spending {
  readonly operation: Operation;
  readonly amount: number;
  readonly opening: number;
}

/**
 * Of all transfers that spend the same money at once, at most one succeeds, and the money stays spent.
 *
 * Once it is said to be spent, no later read shows it again. Reads operations `transfer` of `{from, amount, opening}`
 * whose `from` never receives anything, and `read`, answered by balances.
 */
export function spentOnce(): Checker {
  return {
    name: 'spent-once',
    meaning: 'Of all transfers that spend the same money at once, at most one succeeds, and the money stays spent.',
    category: 'safety',
    advice:
      'Concurrent transfers were not isolated (promises.isolation). Check the isolation level of the sessions, and that commits are replicated synchronously. A commit has to be refused if anything that its transaction read has changed since.',
    isFinalOnceFailed: true,

    check(history) {
      const all = operations(history);
      const reads = all.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
      let raced = 0;

      for (const [purse, spendings] of byPurse(all)) {
        const acknowledged = spendings.filter(({ operation }) => operation.outcome === 'ok');
        const opening = spendings[0]!.opening;
        const spent = sumOf(acknowledged);
        if (spent > opening) {
          return fail(
            `${spent} were spent of the ${opening} in ${purse}, through ${nodesOf(acknowledged)}`,
            acknowledged.flatMap(({ operation }) => linesOf(operation)),
          );
        }
        for (const read of reads) {
          const before = acknowledged.filter(({ operation }) => operation.completedAt < read.invokedAt);
          const balance = (read.result as Readonly<Record<string, Json>>)[purse];
          if (before.length === 0 || Number(balance) <= opening - sumOf(before)) continue;
          return fail(`${purse} holds ${balance} again, after it was said to be spent`, [
            ...before.flatMap(({ operation }) => linesOf(operation)),
            ...linesOf(read),
          ]);
        }
        if (acknowledged.some((one) => spendings.some((other) => races(one, other)))) raced += 1;
      }
      return raced > 0 ? pass([{ raced }]) : inconclusive('nothing was spent through two nodes at once');
    },
  };
}

function byPurse(all: readonly Operation[]): ReadonlyMap<string, readonly Spending[]> {
  const spendings = all
    .filter(({ f }) => f === 'transfer')
    .map((operation) => ({ ...(operation.value as unknown as Spending & { from: string }), operation }));
  return groupBy(spendings, ({ from }) => from);
}

/** Whether both were under way at one time, asked of different nodes. */
const races = ({ operation: one }: Spending, { operation: other }: Spending): boolean =>
  one.invocation.node !== other.invocation.node &&
  one.invokedAt < other.completedAt &&
  other.invokedAt < one.completedAt;

const sumOf = (spendings: readonly Spending[]): number => spendings.reduce((sum, { amount }) => sum + amount, 0);

const nodesOf = (spendings: readonly Spending[]): string =>
  [...new Set(spendings.map(({ operation }) => operation.invocation.node))].sort().join(' and ');

const linesOf = ({ invocation, completion }: Operation) => [{ ...invocation }, { ...completion }];
