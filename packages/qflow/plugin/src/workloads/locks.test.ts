import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { qflowRegistry } from '../parts.ts';
import { locks } from './locks.ts';

const planned = (seed: number, workload = locks({ locks: 2, late: 0.5, standsStillMs: 900, reads: 0.5 })) => {
  const next = workload.begin(createRandom(seed));
  return Array.from({ length: 1_000 }, (_, sequence) => next(sequence));
};

test('writes under each lock twice in a row, and lets some of the first holders stand still', () => {
  const writes = planned(1).flatMap(({ f, key, value }) =>
    f === 'guarded-write' ? [{ key, ...(value as { value: string; standsStillMs: number }) }] : [],
  );
  const [first, second] = [0, 1].map((turn) => writes.filter((_, place) => place % 2 === turn));
  const late = first!.filter(({ standsStillMs }) => standsStillMs === 900);

  expect(writes.slice(0, 5).map(({ key }) => key)).toEqual(['k1', 'k1', 'k2', 'k2', 'k1']);
  expect(new Set(writes.map(({ value }) => value)).size).toBe(writes.length);
  expect(new Set(second!.map(({ standsStillMs }) => standsStillMs))).toEqual(new Set([0]));
  expect(late.length / first!.length).toBeCloseTo(0.5, 1);
  expect(writes.length / 1_000).toBeCloseTo(0.5, 1);
});

test('reads every register in the end', () => {
  expect(locks({ locks: 2 }).finalReads()).toEqual([
    { f: 'read', key: 'k1', value: null },
    { f: 'read', key: 'k2', value: null },
  ]);
});

test('the same seed plans the same, and so does what is written down of it', () => {
  const workload = locks({ locks: 2, late: 0.5, standsStillMs: 900, reads: 0.5 });

  expect(planned(2)).not.toEqual(planned(1));
  expect(planned(1, qflowRegistry.workload('locks', workload.options!))).toEqual(planned(1));
});

test('refuses options that it does not know', () => {
  expect(() => qflowRegistry.workload('locks', { leaseMs: 0 })).toThrow(/workload "locks" of plugin/);
});

test('asks for locks as such, with tokens that come again', () => {
  const asked = planned(1, locks({ asks: 0.5 })).filter(({ key }) => key?.startsWith('asked-'));

  expect(asked.length / 1_000).toBeCloseTo(0.5, 1);
  expect([...new Set(asked.map(({ f }) => f))].sort()).toEqual(['acquire', 'release', 'renew']);
  expect(asked.slice(14, 16).map(({ key }) => key)).toEqual(['asked-1', 'asked-2']);
});
