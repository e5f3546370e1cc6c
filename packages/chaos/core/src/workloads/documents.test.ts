import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { coreRegistry } from '../plugin/core-plugin.ts';
import { documents } from './documents.ts';

const planned = (
  seed: number,
  workload = documents({ documents: 2, ratePerSecond: 30, register: { ratePerSecond: 10 } }),
) => {
  const next = workload.begin(createRandom(seed));
  return Array.from({ length: 1_000 }, (_, sequence) => next(sequence));
};

test('asks for documents and registers in proportion to their rates', () => {
  const ofDocuments = planned(1).filter(({ f }) => f === 'add' || f === 'entries');

  expect(ofDocuments.length / 1_000).toBeCloseTo(0.75, 1);
  expect([...new Set(ofDocuments.map(({ key }) => key))].sort()).toEqual(['d1', 'd2']);
});

test('adds nothing twice', () => {
  const added = planned(2).filter(({ f }) => f === 'add');

  expect(new Set(added.map(({ value }) => value)).size).toBe(added.length);
});

test('reads every register and every document in the end', () => {
  expect(documents({ documents: 2, register: { keys: 1 } }).finalReads()).toEqual([
    { f: 'read', key: 'r1', value: null },
    { f: 'entries', key: 'd1', value: null },
    { f: 'entries', key: 'd2', value: null },
  ]);
});

test('where they have titles, these are replaced, and read in the end, too', () => {
  const workload = documents({ documents: 2, mix: { add: 1, entries: 1, rename: 2, title: 1 }, register: { keys: 1 } });
  const asked = planned(3, workload).filter(({ f }) => f === 'rename' || f === 'title');

  expect(asked.filter(({ f }) => f === 'rename').length / asked.length).toBeCloseTo(2 / 3, 1);
  expect(new Set(asked.map(({ f, value }) => `${f} ${value}`)).size).toBe(
    asked.filter(({ f }) => f === 'rename').length + 1,
  );
  expect(workload.finalReads().slice(-2)).toEqual([
    { f: 'title', key: 'd1', value: null },
    { f: 'title', key: 'd2', value: null },
  ]);
});

test('the same seed plans the same, and so does what is written down of it', () => {
  const workload = documents({ documents: 2, ratePerSecond: 30, register: { ratePerSecond: 10 } });

  expect(planned(2)).not.toEqual(planned(1));
  expect(planned(1, coreRegistry.workload('documents', workload.options!))).toEqual(planned(1));
});

test('refuses options that it does not know', () => {
  expect(() => coreRegistry.workload('documents', { documents: 0 })).toThrow(/workload "documents" of plugin/);
  expect(() => coreRegistry.workload('documents', { register: { colour: 'red' } })).toThrow(
    /workload "documents" of plugin/,
  );
});
