import { aggregatePublicKeys, fastAggregateVerify, PublicKey, SecretKey } from '@chainsafe/blst';
import type { Share } from '@qflow/ports';
import { caught, cryptoChecks, cryptoCompliance } from '@qflow/ports/compliance';
import { describe, expect, test } from 'vitest';
import { signerOf } from './ed25519.ts';
import { seatsCrypto, seatsVerifier } from './multi-signature.ts';
import { makeSeatKey, type SeatKey } from './seat-key.ts';
import { thresholds } from './thresholds.ts';

const seedOf = (byte: number) => new Uint8Array(32).fill(byte);
const message = new TextEncoder().encode('finalize view 7');
const clients = [signerOf(seedOf(1)), signerOf(seedOf(2))] as const;

function makeCluster(validators: number) {
  const made = Array.from({ length: validators }, (_, seat) => makeSeatKey(seedOf(seat + 1)));
  const seats = made.map(({ key }) => key);
  return { seats, members: made.map(({ secret }, seat) => seatsCrypto(seats, seat, secret)) };
}
const clusters = new Map([1, 2, 3, 4, 5, 7, 10, 16].map((validators) => [validators, makeCluster(validators)]));
const cluster = (validators: number) => clusters.get(validators)!;

for (const validators of [4, 7, 16]) {
  cryptoCompliance(`own BLS keys for ${validators}`, () => {
    const { seats, members } = cluster(validators);
    return { validators: members, verifier: seatsVerifier(seats), clients };
  });
}

caught('own BLS keys', cryptoChecks, {
  'takes no single share for a proof': () => {
    const { seats, members } = cluster(4);
    return { validators: members, verifier: { ...seatsVerifier(seats), verify: () => true }, clients };
  },
});

describe('a proof', () => {
  const { seats, members } = cluster(4);
  const shares = members.map((member) => member.sign('quorum', message));
  const proofOf = (some: readonly Share[]): Uint8Array => {
    const combined = members[0]!.combine('quorum', message, some);
    return 'proof' in combined ? combined.proof : new Uint8Array();
  };

  test('names exactly those who signed it', () => {
    const proof = proofOf([shares[3]!, shares[0]!, shares[2]!]);
    expect([...proof.subarray(0, 2)]).toEqual([0, 0b1101]);
    for (const others of [0b0111, 0b1111, 0b1001, 0b11101]) {
      expect(seatsVerifier(seats).verify('quorum', message, Uint8Array.of(0, others, ...proof.subarray(2)))).toBe(
        false,
      );
    }
  });

  test('of one and the same share, given for several seats, does not hold', () => {
    const { signature } = shares[0]!;
    const repeated = [0, 1, 2].map((index) => ({ index, signature }));
    expect(members[0]!.combine('quorum', message, repeated)).toEqual({ badShares: [1, 2] });
  });
});

describe('a newcomer whose key cancels the others’', () => {
  const { seats } = cluster(4);
  const own = SecretKey.fromKeygen(seedOf(99));
  /** own − (seat 0 + seat 1): a compressed point's sign is one bit. */
  const others = aggregatePublicKeys(seats.slice(0, 2).map(({ seal }) => PublicKey.fromHex(seal))).toBytes();
  others[0]! ^= 0x20;
  const rogue = aggregatePublicKeys([own.toPublicKey(), PublicKey.fromBytes(others)]);

  test('could sign for all of them alone', () => {
    const keys = [...seats.slice(0, 2).map(({ seal }) => PublicKey.fromHex(seal)), rogue];
    expect(fastAggregateVerify(message, keys, own.sign(message), true)).toBe(true);
  });

  test('gets no seat: it cannot prove that it has the key', () => {
    const seal = Buffer.from(rogue.toBytes()).toString('hex');
    const claim = Uint8Array.of(0, ...rogue.toBytes());
    const claims: SeatKey[] = [
      { seal, possession: Buffer.from(own.sign(claim).toBytes()).toString('hex') },
      { seal, possession: seats[2]!.possession },
      { seal, possession: `c0${'00'.repeat(95)}` },
    ];
    for (const newcomer of claims) {
      expect(() => seatsVerifier([...seats.slice(0, 3), newcomer])).toThrow(
        'Seat 3 does not prove that it has its key',
      );
    }
  });
});

test('a key that another seat has already is refused', () => {
  const { seats } = cluster(4);
  expect(() => seatsVerifier([...seats.slice(0, 3), seats[1]!])).toThrow('Seat 3 has the key of seat 1');
});

test('a secret of another seat is refused', () => {
  const { seats } = cluster(4);
  expect(() => seatsCrypto(seats, 1, makeSeatKey(seedOf(1)).secret)).toThrow('does not belong to seat 1');
});

test.each([1, 2, 3, 5, 10])('%i validators need as many signatures as their thresholds say', (validators) => {
  const { seats, members } = cluster(validators);
  for (const group of ['quorum', 'result'] as const) {
    const shares = members.slice(0, thresholds(validators)[group]).map((member) => member.sign(group, message));
    const combined = members[0]!.combine(group, message, shares);
    expect('proof' in combined && seatsVerifier(seats).verify(group, message, combined.proof)).toBe(true);
  }
});
