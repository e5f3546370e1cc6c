import type { Budget } from '../budget/budget.ts';
import { timeLimitOf } from '../budget/time-limit.ts';
import type { Checker } from '../checker.ts';
import type { Json } from '../history/history.ts';
import { amountOf, sumOf } from '../history/numbers.ts';
import { clientOf, linesOf, operations } from '../history/operations.ts';
import { fail, gaveUp, inconclusive, pass } from '../verdict.ts';
import { isolationAdvice } from './advice.ts';

export interface BankOptions {
  /** The sum of all balances. By default what most reads say. */
  readonly total?: number;
  /** Whether a balance may be below zero; by default not. */
  readonly mayBeNegative?: boolean;
  readonly budget?: Budget;
}

/** A bigint where a plain number would be rounded. */
type Amount = number | bigint;

/**
 * Transfers only move money: every read of all balances adds up to the same sum.
 *
 * Each `read` (an object or list of numbers) has the same accounts, none below zero.
 */
export function bank({ total, mayBeNegative = false, budget }: BankOptions = {}): Checker {
  return {
    name: 'bank',
    meaning: 'Transfers only move money: every read of all balances adds up to the same sum.',
    category: 'safety',
    advice: isolationAdvice,
    isFinalOnceFailed: true,

    check(history) {
      const timeLimit = timeLimitOf(budget);
      const reads = operations(history)
        .filter(({ f, outcome }) => f === 'read' && outcome === 'ok')
        .map((operation) => ({ operation, balances: balancesOf(operation.result!) }));
      if (reads.length === 0) return inconclusive('no read of the balances completed');

      const expected = total ?? mostFrequent(reads.map(({ balances }) => totalOf(balances)));
      const accounts = reads.reduce((most, { balances }) => Math.max(most, balances.size), 0);
      for (const { operation, balances } of reads) {
        if (timeLimit.isOver()) return gaveUp(timeLimit.reason()!);
        const wrong = problemOf(balances, expected, accounts, mayBeNegative);
        if (wrong !== undefined) return fail(`${wrong} (process ${clientOf(operation)})`, linesOf(operation));
      }
      return pass([{ reads: reads.length, total: typeof expected === 'number' ? expected : String(expected) }]);
    },
  };
}

function problemOf(balances: ReadonlyMap<string, Amount>, expected: Amount, accounts: number, mayBeNegative: boolean) {
  const sum = totalOf(balances);
  if (typeof sum === 'number' && Number.isNaN(sum)) return 'a balance is no number';
  if (balances.size < accounts) return `${accounts - balances.size} of ${accounts} accounts are missing`;
  if (sum !== expected) return `the balances add up to ${sum}, not to ${expected}`;
  const [name, balance] = [...balances].find(([, size]) => size < 0) ?? [];
  return balance === undefined || mayBeNegative ? undefined : `account ${name} holds ${balance}`;
}

function balancesOf(value: Json): ReadonlyMap<string, Amount> {
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [['', value]];
  return new Map(entries.map(([name, balance]) => [String(name), amountOf(balance) ?? Number.NaN]));
}

const totalOf = (balances: ReadonlyMap<string, Amount>): Amount => [...balances.values()].reduce(sumOf, 0);

function mostFrequent(sums: readonly Amount[]): Amount {
  const counts = new Map<Amount, number>();
  for (const sum of sums) counts.set(sum, (counts.get(sum) ?? 0) + 1);
  return [...counts].reduce((best, entry) => (entry[1] > best[1] ? entry : best))[0];
}
