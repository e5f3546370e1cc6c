import { signRequest } from '@qflow/engine';
import { createWorld } from '@qflow/simulation';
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

test('every other request has a twin, which differs only by a later expiry', () => {
  const names = naming({ name: 'c1', latest: { view: 100 } });
  const requests = Array.from({ length: 4 }, () => names.named(write));

  expect(requests.map((request) => names.twinOf(request))).toEqual([
    null,
    { ...requests[1], expiresAfterView: 5_101 },
    null,
    { ...requests[3], expiresAfterView: 5_101 },
  ]);
  expect(names.named(write).sequence).toBe(4);
});

test('a client with a key signs the twin anew', () => {
  const signs = { signer: createWorld({ seed: 1, nodes: 1 }).signer('c1'), place: { cluster: 'test', epoch: 1 } };
  const names = naming({ name: 'c1', signs, latest: { view: 100 } });
  names.named(write);

  expect(names.twinOf(names.named(write))).toEqual(
    signRequest(signs.signer, signs.place, { sequence: 1, expiresAfterView: 5_101, operation: write }),
  );
});

test('where nodes soon forget, no request has a twin: it might be carried out as well', () => {
  const names = naming({ name: 'c1', latest: { view: 100 }, expiryViews: 64 });

  expect([0, 1].map(() => names.twinOf(names.named(write)))).toEqual([null, null]);
});
