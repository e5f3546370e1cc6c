import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { coreRegistry } from '../plugin/core-plugin.ts';
import { spending } from './spending.ts';

const planned = (seed: number, workload = spending({ purses: 3, attempts: 2, reads: 0.2 })) => {
  const next = workload.begin(createRandom(seed));
  return Array.from({ length: 1_000 }, (_, sequence) => next(sequence));
};

test('spends each purse whole, as often as asked, each time at another shop, and begins again', () => {
  const transfers = planned(1).flatMap(({ f, value }) => (f === 'transfer' ? [value as Record<string, unknown>] : []));

  expect(transfers.slice(0, 7).map(({ from, to }) => `${from} ${to}`)).toEqual([
    ...['p1 s1', 'p1 s2', 'p2 s1', 'p2 s2', 'p3 s1', 'p3 s2'],
    'p1 s1',
  ]);
  expect(new Set(transfers.map(({ amount }) => amount))).toEqual(new Set([100]));
  expect(transfers.length / 1_000).toBeCloseTo(0.8, 1);
});

test('reads all purses and shops in the end', () => {
  expect(spending({ purses: 1, attempts: 2, opening: 5 }).finalReads()).toEqual([
    { f: 'read', value: { p1: 5, s1: 5, s2: 5 } },
  ]);
});

test('the same seed plans the same, and so does what is written down of it', () => {
  const workload = spending({ purses: 3, attempts: 2, reads: 0.2 });

  expect(planned(2)).not.toEqual(planned(1));
  expect(planned(1, coreRegistry.workload('spending', workload.options!))).toEqual(planned(1));
});

test('refuses options that it does not know', () => {
  expect(() => coreRegistry.workload('spending', { attempts: 1 })).toThrow(/workload "spending" of plugin/);
});
