import { expect, test } from 'vitest';
import { Occasions } from './occasions.ts';

function started(): Occasions {
  const occasions = new Occasions();
  for (const node of [0, 1, 2]) occasions.onStart(node);
  return occasions;
}

test('the first node bootstraps, whichever starts first, and only once', () => {
  const occasions = new Occasions();

  expect([1, 0].map((node) => occasions.onStart(node))).toEqual([['join'], ['bootstrap']]);
  occasions.onExit(0);
  expect(occasions.onStart(0)).toEqual(['restart']);
});

test('a node with a new disk joins, also the first one', () => {
  const occasions = started();

  occasions.onExit(0);
  occasions.onWipe(0);

  expect(occasions.onStart(0)).toEqual(['newDisk', 'join']);
});

test('after a total outage only the node that stopped last forms the cluster anew', () => {
  const occasions = started();

  for (const node of [2, 0, 1]) occasions.onExit(node);

  expect([0, 1, 2].map((node) => occasions.onStart(node)[0])).toEqual(['restart', 'afterOutage', 'restart']);
});
