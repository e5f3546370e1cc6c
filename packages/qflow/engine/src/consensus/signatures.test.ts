import type { Crypto } from '@qflow/ports';
import { createWorld } from '@qflow/simulation';
import { describe, expect, test } from 'vitest';
import type { Certificate, VoteKind } from './certificate.ts';
import { certificateHolds, certifyVotes, joined, signVote, voteHolds, withGroupProof } from './signatures.ts';
import { statementBytes } from './statement.ts';
import { withVoters } from './testing/voter-keys.ts';
import type { Vote } from './vote.ts';

const world = createWorld({ seed: 1, nodes: 4 });
const nodes = [0, 1, 2, 3].map((node) => withVoters(world.node(node).crypto));
const [first, second, third, fourth] = nodes as [Crypto, Crypto, Crypto, Crypto];
const place = { cluster: 'c', epoch: 0 };
const digest = new Uint8Array(32).fill(7);
const said = (kind: VoteKind) => ({ kind, view: 3, digest });
const statement = (kind: VoteKind) => statementBytes(place, said(kind));

const vote = (crypto: Crypto, kind: VoteKind = 'finalize', asVoter = true): Vote => ({
  ...said(kind),
  ...signVote(crypto, statement(kind), kind, asVoter),
});
/** Signed well, with a seal that no group's signature can be made of. */
const badlySealed = (crypto: Crypto): Vote =>
  vote({ ...crypto, sign: (key, message) => crypto.sign(key, Uint8Array.of(...message, 1)) });
const certify = (votes: readonly Vote[], needsProof: boolean) =>
  certifyVotes(first, statement('finalize'), votes, { self: 0, needsProof: () => needsProof });
const certificateOf = (votes: readonly Vote[]): Certificate => ({ ...said('finalize'), ...joined(votes) });

describe('votes under the keys of their voters', () => {
  test.each<VoteKind>(['notarize', 'nullify', 'finalize'])(
    'to %s make a certificate that holds for a quorum alone',
    (kind) => {
      const votes = [first, second, third].map((crypto) => vote(crypto, kind));
      const certified = certifyVotes(first, statement(kind), votes, { self: 0, needsProof: () => false });
      if (!('proof' in certified)) {
        throw new Error('good votes were refused');
      }
      expect(certificateHolds(fourth, statement(kind), certified, 3)).toBe(true);
      expect(certificateHolds(fourth, statement(kind), joined(votes.slice(1)), 3)).toBe(false);
      expect(certificateHolds(fourth, statement(kind), joined([...votes.slice(1), votes[1]!]), 3)).toBe(false);
      expect(certificateHolds(fourth, statementBytes(place, { ...said(kind), view: 4 }), certified, 3)).toBe(false);
    },
  );

  test('name who spoiled them', () => {
    const good = vote(third);
    const spoiled = { ...good, share: { ...good.share, signature: good.share.signature.toReversed() } };
    expect(certify([vote(first), vote(second), spoiled], false)).toEqual({ badShares: [2] });
    expect(voteHolds(first, statement('finalize'), { ...good, share: { ...good.share, index: 1 } })).toBe(false);
  });

  test('come to the group’s signature, which clients can check', () => {
    const certificate = certificateOf([vote(first), vote(second), vote(third)]);
    const proved = withGroupProof(fourth, statement('finalize'), certificate);
    expect(proved).toEqual({ ...said('finalize'), proof: expect.any(Uint8Array) });
    expect(world.verifier.verify('quorum', statement('finalize'), proved!.proof)).toBe(true);
  });

  test('come to that at once where a client waits, whatever the voters’ own signatures are', () => {
    const good = vote(third);
    const signature = good.share.signature.with(1, (good.share.signature[1] ?? 0) ^ 1);
    const votes = [vote(first), vote(second), { ...good, share: { ...good.share, signature } }];
    expect(certify(votes, false)).toEqual({ badShares: [2] });
    const certified = certify(votes, true);
    expect('proof' in certified && certificateHolds(fourth, statement('finalize'), certified, 3)).toBe(true);
  });

  test('with a bad seal are refused where a client waits; else the block is final, and cannot be proved here', () => {
    const votes = [vote(first), vote(second), badlySealed(third)];
    expect(certify(votes, true)).toEqual({ badShares: [2] });
    expect(certify(votes, false)).toMatchObject({ signedBy: 'voters' });
    expect(withGroupProof(first, statement('finalize'), certificateOf(votes))).toBeNull();
  });

  test('count together with votes by shares', () => {
    const votes = [vote(first), vote(second, 'finalize', false), vote(third)];
    expect(certify(votes, true)).toEqual({ proof: expect.any(Uint8Array) });
    expect(certify(votes, false)).toMatchObject({ signedBy: 'voters' });
    expect(certificateHolds(fourth, statement('finalize'), joined(votes), 3)).toBe(true);
    expect(withGroupProof(fourth, statement('finalize'), certificateOf(votes))).not.toBeNull();
  });
});

test('votes by shares alone make a certificate under the group’s key', () => {
  const votes = [first, second, third].map((crypto) => vote(crypto, 'notarize', false));
  const certified = certifyVotes(first, statement('notarize'), votes, { self: 0, needsProof: () => false });
  expect(certified).toEqual({ proof: expect.any(Uint8Array) });
  expect('proof' in certified && first.verify('quorum', statement('notarize'), certified.proof)).toBe(true);
});
