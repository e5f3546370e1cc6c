import { expect, test } from 'vitest';
import { Batches } from './batches.ts';

const ENDLESS = Number.POSITIVE_INFINITY;

test('a short run without a limit has one round', () => {
  expect(new Batches(3).sizeOf(60, ENDLESS)).toBe(60);
});

test('a long run without a limit has a small round, and then one for the rest', () => {
  const batches = new Batches(3);
  const first = batches.sizeOf(200, ENDLESS);
  batches.note(first, 30_000);

  expect([first, batches.sizeOf(194, ENDLESS)]).toEqual([6, ENDLESS]);
});

test('with a limit, a further round fills half of the time that is left, but is never smaller than the first', () => {
  const batches = new Batches(3);
  batches.note(12, 24_000);

  expect([100_000, 5_000].map((leftMs) => batches.sizeOf(200, leftMs))).toEqual([25, 6]);
});
