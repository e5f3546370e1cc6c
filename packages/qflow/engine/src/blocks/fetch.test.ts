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
