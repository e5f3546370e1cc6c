import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { coreRegistry } from '../plugin/core-plugin.ts';
import { broadcast } from './broadcast.ts';

const planned = (seed: number, workload = broadcast({ readShare: 0.25 })) => {
  const next = workload.begin(createRandom(seed));
  return Array.from({ length: 1_000 }, (_, sequence) => next(sequence));
};

test('reads and publishes in proportion, and publishes nothing twice', () => {
  const published = planned(1).filter(({ f }) => f === 'publish');

  expect(published.length / 1_000).toBeCloseTo(0.75, 1);
  expect(new Set(published.map(({ value }) => value)).size).toBe(published.length);
});

test('reads what was delivered in the end', () => {
  expect(broadcast().finalReads()).toEqual([{ f: 'deliveries', value: null }]);
});

test('the same seed plans the same, and so does what is written down of it', () => {
  expect(planned(2)).not.toEqual(planned(1));
  expect(planned(1, coreRegistry.workload('broadcast', broadcast({ readShare: 0.25 }).options!))).toEqual(planned(1));
});

test('refuses options that it does not know', () => {
  expect(() => coreRegistry.workload('broadcast', { readShare: 2 })).toThrow(/workload "broadcast" of plugin/);
});
