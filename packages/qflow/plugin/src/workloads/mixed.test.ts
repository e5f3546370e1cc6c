import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { qflowRegistry } from '../parts.ts';
import { mixed } from './mixed.ts';

const planned = (
  seed: number,
  workload = mixed({ register: { keys: 2, ratePerSecond: 30 }, flows: { ratePerSecond: 10 } }),
) => {
  const next = workload.begin(createRandom(seed));
  return Array.from({ length: 1_000 }, (_, sequence) => next(sequence));
};

test('asks for both in proportion to their rates, and reads no log', () => {
  const operations = planned(1);
  const starts = operations.filter(({ f }) => f === 'start');
  const keys = new Set(operations.filter(({ f }) => f !== 'start').map(({ key }) => key));

  expect(starts.length / operations.length).toBeCloseTo(0.25, 1);
  expect([...keys].sort()).toEqual(['r1', 'r2']);
});

test('falls due as often as the two together, and waits as long as the one with the longer timeout', () => {
  const workload = mixed({
    register: { ratePerSecond: 30, timeoutMs: 500 },
    flows: { ratePerSecond: 10, timeoutMs: 900 },
  });

  expect(workload).toMatchObject({ ratePerSecond: 40, timeoutMs: 900 });
});

test('creates the flow to see who serves, and reads every register in the end', () => {
  const workload = mixed({ register: { keys: 2 } });

  expect(workload.probe('n1-1')).toMatchObject({ f: 'create', key: 'marks' });
  expect(workload.finalReads()).toMatchObject([
    { f: 'read', key: 'r1' },
    { f: 'read', key: 'r2' },
  ]);
});

test('the same seed plans the same, and so does what is written down of it', () => {
  const workload = mixed({ register: { keys: 2, ratePerSecond: 30 }, flows: { ratePerSecond: 10 } });

  expect(planned(1)).toEqual(planned(1));
  expect(planned(2)).not.toEqual(planned(1));
  expect(planned(1, qflowRegistry.workload('mixed', workload.options!))).toEqual(planned(1));
});

test('refuses options that one of the two does not know', () => {
  expect(() => qflowRegistry.workload('mixed', { flows: { logs: 0 } })).toThrow(/workload "mixed" of plugin/);
  expect(() => qflowRegistry.workload('mixed', { register: { colour: 'red' } })).toThrow(/workload "mixed" of plugin/);
});
