import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { qflowRegistry } from '../parts.ts';
import { everything, subjectOf } from './everything.ts';

const planned = (seed: number, count: number) => {
  const next = everything({ turnOf: 100 }).begin(createRandom(seed));
  return Array.from({ length: count }, (_, sequence) => next(sequence));
};
const subjectsIn = (operations: ReturnType<typeof planned>) => new Set(operations.map(subjectOf));

test('clients ask about everything at first, and later about some subjects at a time', () => {
  const all = [...subjectsIn(planned(1, 100))].sort();
  const later = [1, 2, 3, 4, 5, 6].map((seed) => subjectsIn(planned(seed, 200).slice(100)).size);

  expect(all).toEqual('blocks broadcast documents flags flows locks programs registers seats transactions'.split(' '));
  expect(Math.min(...later)).toBeLessThan(all.length);
});

test('whoever reads a register of one subject never finds what another one wrote', () => {
  const keys = new Map<string, Set<string>>();
  for (const operation of [...planned(3, 1_000), ...everything().finalReads()]) {
    if (operation.key === undefined) continue;
    keys.set(operation.key, (keys.get(operation.key) ?? new Set()).add(subjectOf(operation)));
  }
  expect([...keys].filter(([, subjects]) => subjects.size > 1)).toEqual([]);
});

test('entries are taken away once, after they were added', () => {
  const operations = planned(4, 2_000);
  const removed = operations.filter(({ f }) => f === 'remove');

  expect(removed.length).toBeGreaterThan(10);
  expect(new Set(removed.map(({ key, value }) => `${key} ${value}`)).size).toBe(removed.length);
  for (const { key, value } of removed) {
    expect(operations).toContainEqual(expect.objectContaining({ f: 'add', key, value }));
  }
});

test('a volley keeps to one subject', () => {
  const operations = [1, 2, 3].flatMap((seed) => {
    const all = planned(seed, 400);
    return all.slice(1).flatMap((next, place) => (all[place]!.heels === undefined ? [] : [[all[place]!, next]]));
  });
  // Seats are asked about among registers, and some other subjects read one now and then.
  const about = operations.map((pair) => [...subjectsIn(pair)].filter((one) => one !== 'seats' && one !== 'registers'));

  expect(operations.length).toBeGreaterThan(50);
  expect(about.filter((subjects) => subjects.length > 1)).toEqual([]);
});

test('it can be written down as data', () => {
  const { name, options } = everything({ ratePerSecond: 7 });

  expect(qflowRegistry.workload(name, options!).options).toEqual(options);
});
