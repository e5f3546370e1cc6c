import { expect, test } from 'vitest';
import { sifting } from '../gossip/testing/sifting.ts';
import { blockMessageCodec, messageBounds } from './message.ts';
import { BlockCluster } from './testing/block-cluster.ts';

const twoPieces = new Uint8Array(messageBounds.pieceBytes + 1).fill(7);

/** Reads a block at a node that does not hold it. So many answers of the holder that it asks first lack their first piece. */
function readWith(gaps: number) {
  let asked: number[] | null = null;
  const wrap = sifting(blockMessageCodec, (message, from, to) => {
    if (message.type === 'block-wanted') {
      asked?.push(to);
    }
    return !(message.type === 'block-piece' && message.offset === 0 && from === asked?.[0] && asked.length <= gaps);
  });
  const cluster = new BlockCluster({ settings: { patienceMs: 1_000 }, wrap });
  const cid = cluster.keep(0, twoPieces);
  const holders = cluster.holders(cid);
  asked = [];
  const answer = cluster.read([0, 1, 2, 3].find((index) => !holders.includes(index)) ?? 0, cid);
  return { outcome: answer?.outcome, turns: asked.map((peer) => (peer === asked?.[0] ? 'first' : 'other')) };
}

test('a holder whose answer lost a piece by chance is asked again', () => {
  expect(readWith(1)).toEqual({ outcome: 'ok', turns: ['first', 'first'] });
});

test('a holder whose answers always lack a piece is passed over for another', () => {
  const { outcome, turns } = readWith(Number.POSITIVE_INFINITY);

  expect(outcome).toBe('ok');
  expect(turns).toEqual(['first', 'first', 'first', 'first', 'other']);
});

test('a read does not wait behind a large copy that a silent holder owes', () => {
  let mute: number | null = null;
  const wrap = sifting(blockMessageCodec, ({ type }, from) => !(type === 'block-piece' && from === mute));
  const cluster = new BlockCluster({ settings: { patienceMs: 1_000 }, wrap });
  const cids = Array.from({ length: 12 }, (_, place) => cluster.keep(0, Uint8Array.of(place)));
  mute = 0;
  cluster.node(mute).view.put(new Uint8Array(1_000_000), () => undefined);
  cluster.wait(50);

  const heard: string[] = [];
  for (const reader of [1, 2, 3]) {
    for (const cid of cids) cluster.node(reader).view.read(cid, ({ outcome }) => heard.push(outcome));
  }
  cluster.wait(20_000, () => heard.length === 3 * cids.length);

  expect(new Set(heard)).toEqual(new Set(['ok']));
});
