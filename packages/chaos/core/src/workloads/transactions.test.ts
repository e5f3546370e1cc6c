import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { coreRegistry } from '../plugin/core-plugin.ts';
import { transactions } from './transactions.ts';

type Step = readonly [f: string, list: string, element: string | null];

const planned = (seed: number, workload = transactions({ lists: 2, accounts: 3 })) => {
  const next = workload.begin(createRandom(seed));
  return Array.from({ length: 1_000 }, (_, sequence) => next(sequence));
};

test('reads and appends to few lists, several in a transaction, and appends nothing twice', () => {
  const steps = planned(1).flatMap(({ f, value }) => (f === 'txn' ? [value as unknown as readonly Step[]] : []));
  const appended = steps.flat().flatMap(([f, , element]) => (f === 'append' ? [element] : []));

  expect(Math.max(...steps.map(({ length }) => length))).toBe(3);
  expect(new Set(steps.flat().map(([, list]) => list))).toEqual(new Set(['l1', 'l2']));
  expect(new Set(appended).size).toBe(appended.length);
  expect(appended.length / steps.flat().length).toBeCloseTo(0.5, 1);
});

test('moves money between two accounts, never to where it comes from', () => {
  const transfers = planned(1).flatMap(({ f, value }) => (f === 'transfer' ? [value as Record<string, unknown>] : []));

  expect(transfers.length).toBeGreaterThan(250);
  for (const { from, to, amount, opening } of transfers) {
    expect(from).not.toBe(to);
    expect([1 <= Number(amount), Number(amount) <= 100, opening]).toEqual([true, true, 100]);
  }
});

test('reads all lists in one transaction in the end, and all balances in another', () => {
  expect(transactions({ lists: 2, accounts: 3, opening: 7 }).finalReads()).toEqual([
    {
      f: 'txn',
      value: [
        ['r', 'l1', null],
        ['r', 'l2', null],
      ],
    },
    { f: 'read', value: { a1: 7, a2: 7, a3: 7 } },
  ]);
});

test('the same seed plans the same, and so does what is written down of it', () => {
  const workload = transactions({ lists: 2, accounts: 3 });

  expect(planned(2)).not.toEqual(planned(1));
  expect(planned(1, coreRegistry.workload('transactions', workload.options!))).toEqual(planned(1));
});

test.each([{ lists: 0 }, { accounts: 1 }, { mix: { txn: 0, transfer: 0, read: 0 } }, { keys: 5 }])(
  'refuses %j',
  (options) => {
    expect(() => coreRegistry.workload('transactions', options)).toThrow(/workload "transactions" of plugin/);
  },
);
