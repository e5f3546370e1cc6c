import { expect, test } from 'vitest';
import { rowOf } from '../../testing/exchanges.ts';
import { factsOf } from '../effects/facts.ts';
import { Times } from '../effects/generated.ts';
import type { Read, Scenario } from './entry.ts';
import { readsOf, without } from './reads.ts';

const partsOf = (names: string) =>
  names
    .split(' ')
    .map((name) => ({ table: name.split('.')[0]!, ...(name.includes('.') && { column: name.split('.')[1]! }) }));

const scenarioOf = (read: Partial<Read>, ...writes: readonly string[]) =>
  ({
    entries: writes.map((names) => ({ kind: 'request', written: partsOf(names), reads: [{ name: 'GET', ...read }] })),
  }) as unknown as Scenario;

test.each([
  ['another column', true, 'posts.views', false, ['posts.title']],
  ['the column of the request', false, 'posts.views', false, ['posts.views']],
  ['the column of a partner', false, 'posts.views', false, ['posts.title', 'posts.views']],
  ['rows in the table of the request', false, 'posts', false, ['posts.title']],
  ['a column as all requests do', true, 'logins.hits', true, ['logins.hits posts.title', 'logins.hits']],
  ['a column as other reads and one partner do', false, 'posts.views', true, ['posts.title', 'posts.views']],
])('a read that changes %s is sent: %s', (_, isSent, names, isHabit, writes) => {
  const { sent, hasDropped } = readsOf(scenarioOf({ written: partsOf(names), isHabit }, ...writes));

  expect([sent.length > 0, hasDropped]).toEqual([isSent, !isSent]);
});

test('only a habit hides a change of a request', () => {
  const read = { written: partsOf('logins.hits posts.views'), isHabit: true };

  expect(readsOf(scenarioOf(read, 'logins.hits posts.title')).hidden).toEqual(partsOf('logins.hits'));
});

test.each(['carts', 'carts.total'])('reads that open a cart leave %s in the comparison', (names) => {
  const { sent, written } = readsOf(scenarioOf({ written: partsOf('carts visits'), isHabit: true }, names));

  expect([sent.length, written]).toEqual([1, partsOf('visits')]);
});

test('the changes of reads leave the other columns and tables', () => {
  const changes = [
    rowOf('posts', { views: 1, likes: 1 }, { views: 2, likes: 2 }),
    rowOf('visits', undefined, { id: 1 }),
  ];
  const facts = factsOf(changes, { nameOf: () => undefined, times: new Times() });

  expect(without(facts, partsOf('posts.views visits')).map(({ fields }) => [...fields.keys()])).toEqual([
    ['likes', 'likes±'],
  ]);
});
