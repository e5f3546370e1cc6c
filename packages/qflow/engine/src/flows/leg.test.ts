import type { Verifier } from '@qflow/ports';
import { createRandom, idealCrypto } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { withVoters } from '../consensus/testing/voter-keys.ts';
import { type LegStatement, legCertificates, legStatementBytes } from './leg.ts';
import { certifyLeg, signLeg } from './leg-signature.ts';

const place = { cluster: 'test', epoch: 1, validators: 4 };
const said: LegStatement = {
  execution: 'ab'.repeat(16),
  before: new Uint8Array(32).fill(1),
  claim: 'results',
  steps: 3,
  digest: new Uint8Array(32).fill(2),
};
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
/** The group has signed these bytes, and nothing else. */
const signedAlone = (bytes: Uint8Array): Verifier => ({
  hash: (of) => of.slice(-32),
  verify: (key, message) => key === 'result' && hex(message) === hex(bytes),
  verifyClient: () => false,
});

test('a certificate says of how many steps it has the results', () => {
  const certificates = legCertificates(signedAlone(legStatementBytes(place, said)), place);

  expect(certificates.verify(said, new Uint8Array(1))).toBe(true);
  expect(certificates.verify({ ...said, steps: 2 }, new Uint8Array(2))).toBe(false);
});

test('a stored one that does not say that holds still', () => {
  const first = legStatementBytes(place, said).slice(0, -1);
  const certificates = legCertificates(signedAlone(first), place);

  expect(certificates.verify(said, new Uint8Array(1))).toBe(true);
  expect(certificates.verify({ ...said, digest: said.before }, new Uint8Array(2))).toBe(false);
});

test('f + 1 executors certify a leg with keys of their own, each for itself alone', () => {
  const cluster = idealCrypto(createRandom(1), 4);
  const [one, other, stranger] = [0, 1, 2].map((node) => withVoters(cluster.of(node)));
  const statement = legStatementBytes(place, said);
  const shares = [one!, other!].map((crypto) => signLeg(crypto, 'leg-signature', statement));
  const proofOf = (...signed: typeof shares) => {
    const certified = certifyLeg(one!, 'leg-signature', statement, signed, 0);
    return 'proof' in certified ? certified.proof : certified.badShares;
  };
  const holds = (proof: ReturnType<typeof proofOf>, of = said) =>
    legCertificates(stranger!, place).verify(of, proof as Uint8Array);

  expect(holds(proofOf(...shares))).toBe(true);
  expect(holds(proofOf(...shares), { ...said, steps: 2 })).toBe(false);
  expect(holds(proofOf(shares[0]!))).toBe(false);
  expect(holds(proofOf(shares[0]!, shares[0]!))).toBe(false);
  expect(proofOf(shares[0]!, { ...shares[1]!, index: 2 })).toEqual([2]);
});
