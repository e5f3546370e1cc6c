import { expect, test } from 'vitest';
import { sifting } from '../gossip/testing/sifting.ts';
import { documentMessageCodec } from './message.ts';
import { DocumentCluster } from './testing/document-cluster.ts';

const compareMs = 20;

// Whoever gives up too soon asks the next peer, and has no use for the answer of the last one when it comes.
test.each([7, 8])('documents come over links whose round trips take %i turns of comparing', (turns) => {
  // With no update on its way to node 0, that one has to pull.
  const wrap = sifting(documentMessageCodec, ({ type }, _, to) => type !== 'document-update' || to !== 0);
  const cluster = new DocumentCluster({ settings: { compareMs }, wrap });
  const { network } = cluster.world;
  const roundTripMs = turns * compareMs;
  for (const peer of [1, 2, 3]) {
    const slow = { ...network.quality(0, peer), delayMs: roundTripMs / 2, jitterMs: 0 };
    network.setQuality(0, peer, slow);
    network.setQuality(peer, 0, slow);
  }
  const names = ['a', 'b', 'plan'];

  for (const name of names) cluster.set(1, name, { a: '1' });
  cluster.wait(20 * roundTripMs, () => cluster.isConverged);

  expect(names.map((name) => cluster.entries(0, name))).toEqual(names.map(() => ({ a: '1' })));
});

test('a peer that says what it has, and never gives it, keeps nobody from asking the others', () => {
  const asked = new Set<number>();
  const wrap = sifting(documentMessageCodec, ({ type }, from, to) => {
    if (from === 0 && type === 'documents-wanted') {
      asked.add(to);
    }
    return from === 1 ? type === 'documents-root' : type !== 'document-update';
  });
  const cluster = new DocumentCluster({ nodes: 3, settings: { compareMs }, wrap });
  // The silent peer is the first to answer whenever the turn is free.
  const { network } = cluster.world;
  network.setQuality(2, 0, { ...network.quality(2, 0), delayMs: compareMs / 4 });
  cluster.set(1, 'withheld', { a: '1' });
  cluster.wait(1_000, () => asked.has(1));

  cluster.set(2, 'plan', { b: '1' });
  cluster.wait(100 * compareMs, () => cluster.entries(0, 'plan') !== null);

  expect([...asked]).toEqual([1, 2]);
  expect(cluster.entries(0, 'plan')).toEqual({ b: '1' });
});
