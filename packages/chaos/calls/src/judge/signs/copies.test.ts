import { expect, test } from 'vitest';
import type { Fact } from '../../instruments/effects/facts.ts';
import { added, calls, row } from '../../testing/shorthand.ts';
import type { Difference } from '../grader.ts';
import { givesOutKeys } from './copies.ts';

/** The request writes this row of `first`, and then inserts a tag with the key 1. */
function isCounter(fact: Fact): boolean {
  const [write, insert] = calls('write first', 'write tags');
  return givesOutKeys({
    fact,
    after: 'fault',
    outcomes: [[{ fact }, { fact: added('tags', { id: 1 }) }]],
    calls: [write, { ...insert, shape: 'insert into tags (id) values (?)' }],
  } as unknown as Difference);
}

test('a number that goes up by one and becomes a key is a counter, and the key of a new parent is none', () => {
  const [counter, parent] = [row('first', { last: 0 }, { last: 1 }), added('first', { id: 1, title: 'News' })];

  expect([isCounter(counter), isCounter(parent)]).toEqual([true, false]);
});
