import { expect, test } from 'vitest';
import { naming } from './naming.ts';

const write = { kind: 'write', key: 'k', value: 'v' } as const;

function named(expiryViews?: number) {
  const names = naming({ name: 'c1', latest: { view: 100 }, expiryViews });
  const first = names.named({ kind: 'read', key: 'k' });
  names.usedUp(first);
  return { first, later: Array.from({ length: 70 }, () => names.named(write)) };
}

test('each request has a name of its own, and long to wait', () => {
  const { first, later } = named();

  expect(new Set([first, ...later].map(({ sequence }) => sequence)).size).toBe(71);
  expect(new Set(later.map(({ expiresAfterView }) => expiresAfterView))).toEqual(new Set([5_100]));
});

test('where nodes soon forget, some requests expire at once, and some writes have a name that is used up', () => {
  const { first, later } = named(64);
  const views = later.map(({ expiresAfterView }) => expiresAfterView - 100);

  expect([Math.min(...views), Math.max(...views)]).toEqual([2, 32]);
  expect(later.filter(({ sequence }) => sequence === first.sequence)).toHaveLength(20);
});
