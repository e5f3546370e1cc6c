import { beforeAll, expect, test } from 'vitest';
import { decode, encode } from '../codec/codec.ts';
import { type Closing, closingCodec, flawOf, openedBy } from './closing.ts';
import { SeatedCluster } from './testing/seated-cluster.ts';

const place = { cluster: 'seated', epoch: 3 };
let cluster: SeatedCluster;
let closing: Closing;

beforeAll(() => {
  cluster = new SeatedCluster({ seed: 1 }, [3]);
  cluster.admit(4);
  cluster.wait(1_000);
  [closing] = cluster.closings(0) as [Closing];
});

test('the end of an epoch proves itself to whoever knows its keys, and names who comes', () => {
  const verifier = cluster.firstVerifier;
  expect(flawOf(verifier, place, decode(closingCodec, encode(closingCodec, closing)))).toBeNull();
  expect(openedBy(verifier.hash, closing)?.seats.map((seat) => seat?.peerId ?? null)).toEqual([
    null,
    null,
    null,
    'machine-4',
  ]);
});

const other = new Uint8Array(32).fill(1);
test.each<[string, (sound: Closing) => Partial<Closing>, RegExp]>([
  ['another epoch', () => ({ epoch: 4 }), /the end of epoch 4/],
  ['another block', ({ headers }) => ({ headers: [{ ...headers[0]!, resultsRoot: other }] }), /something else/],
  ['a gap', ({ headers }) => ({ headers: [headers[0]!, headers[0]!] }), /do not follow/],
  ['no seats', () => ({ seats: [] }), /seats that are not/],
  ['another state', ({ sections }) => ({ sections: [other, ...sections.slice(1)] }), /seats that are not/],
  ['another leader', ({ schedule }) => ({ schedule: { ...schedule, validators: 5 } }), /seats that are not/],
  ['no signature', ({ certificate }) => ({ certificate: { ...certificate, proof: other } }), /no quorum signed/],
  [
    'a vote to notarize',
    ({ certificate }) => ({ certificate: { ...certificate, kind: 'notarize' } }),
    /something else/,
  ],
])('one with %s does not', (_, change, reason) => {
  expect(flawOf(cluster.firstVerifier, place, { ...closing, ...change(closing) })).toMatch(reason);
});
