import type { Crypto } from '@qflow/ports';
import { createWorld } from '@qflow/simulation';
import { describe, expect, test } from 'vitest';
import { decode, encode } from '../codec/codec.ts';
import type { VoteKind } from '../consensus/certificate.ts';
import { signVote } from '../consensus/signatures.ts';
import { statementBytes } from '../consensus/statement.ts';
import { withVoters } from '../consensus/testing/voter-keys.ts';
import type { Vote } from '../consensus/vote.ts';
import { legCertificates, legDigest, legStatementBytes } from '../flows/leg.ts';
import type { StepResult } from '../flows/step-result.ts';
import { accusedBy, convicts, type Evidence, evidenceCodec, type ResultEvidence } from './evidence.ts';

const world = createWorld({ seed: 1, nodes: 4 });
const nodes = [0, 1, 2, 3].map((node) => withVoters(world.node(node).crypto));
const [judge, byzantineNode, third] = nodes as [Crypto, Crypto, Crypto];
const place = { cluster: 'c', epoch: 0, validators: 4 };
const [a, b, none] = [7, 8, 0].map((byte) => new Uint8Array(32).fill(byte)) as [Uint8Array, Uint8Array, Uint8Array];

function vote(crypto: Crypto, kind: VoteKind, digest: Uint8Array, { view = 3, asVoter = true, epoch = 0 } = {}): Vote {
  const said = { kind, view, digest };
  return { ...said, ...signVote(crypto, statementBytes({ ...place, epoch }, said), kind, asVoter) };
}
const votes = (one: Vote, other: Vote): Evidence => ({ kind: 'votes', one, other });
const isConvicted = (evidence: Evidence): boolean =>
  convicts(judge, place, legCertificates(judge, place), decode(evidenceCodec, encode(evidenceCodec, evidence)));

describe('votes convict', () => {
  test.each<[string, Vote, Vote]>([
    ['two blocks in one view', vote(byzantineNode, 'notarize', a), vote(byzantineNode, 'notarize', b)],
    ['two final blocks in one view', vote(byzantineNode, 'finalize', a), vote(byzantineNode, 'finalize', b)],
    ['a view both given up and finalized', vote(byzantineNode, 'nullify', none), vote(byzantineNode, 'finalize', a)],
  ])('whoever signed %s', (_, one, other) => {
    expect(isConvicted(votes(one, other))).toBe(true);
    expect(accusedBy(votes(one, other))).toBe(1);
  });

  test.each<[string, Vote, Vote]>([
    ['the same vote twice', vote(byzantineNode, 'notarize', a), vote(byzantineNode, 'notarize', a)],
    ['votes of two views', vote(byzantineNode, 'notarize', a), vote(byzantineNode, 'notarize', b, { view: 4 })],
    ['votes of two validators', vote(byzantineNode, 'notarize', a), vote(third, 'notarize', b)],
    [
      'a view given up after a vote for its block',
      vote(byzantineNode, 'notarize', a),
      vote(byzantineNode, 'nullify', none),
    ],
    [
      'a block that is notarized, and made final',
      vote(byzantineNode, 'notarize', a),
      vote(byzantineNode, 'finalize', a),
    ],
    ['a vote of another epoch', vote(byzantineNode, 'notarize', a), vote(byzantineNode, 'notarize', b, { epoch: 1 })],
    [
      'a vote that somebody else signed',
      vote(byzantineNode, 'notarize', a),
      { ...vote(third, 'notarize', b), share: { ...vote(third, 'notarize', b).share, index: 1 } },
    ],
    [
      'a share of a dealt key, which others can work out',
      vote(byzantineNode, 'notarize', a),
      vote(byzantineNode, 'notarize', b, { asVoter: false }),
    ],
  ])('nobody of %s', (_, one, other) => {
    expect(isConvicted(votes(one, other))).toBe(false);
  });

  test('nobody of a share in the place of the voter’s own signature', () => {
    const dealt = vote(byzantineNode, 'notarize', b, { asVoter: false });
    // Empty, and then the share: how a certificate joins votes by shares to others.
    const signature = Uint8Array.of(0, dealt.share.signature.length, ...dealt.share.signature);
    const disguised: Vote = { ...dealt, signedBy: 'voters', share: { index: 1, signature } };
    expect(isConvicted(votes(vote(byzantineNode, 'notarize', a), disguised))).toBe(false);
  });
});

describe('results convict', () => {
  const result = (step: string, output: string): StepResult => ({
    cursor: 0,
    step,
    attempt: 1,
    outcome: { kind: 'completed', output, effects: [] },
  });
  const leg = { execution: '0'.repeat(32), before: a, claim: 'results' } as const;
  const results = [result('one', 'true'), result('two', 'true')];

  const share = (crypto: Crypto, said: readonly StepResult[]) => {
    const digest = legDigest(judge.hash, said);
    return {
      digest,
      steps: said.length,
      share: crypto.sign('result', legStatementBytes(place, { ...leg, steps: said.length, digest })),
    };
  };
  const certified = judge.combine(
    'result',
    legStatementBytes(place, { ...leg, steps: 2, digest: legDigest(judge.hash, results) }),
    [share(judge, results).share, share(third, results).share],
  );
  const proof = 'proof' in certified ? certified.proof : none;
  const against = (said: readonly StepResult[], changes: Partial<ResultEvidence> = {}): Evidence => ({
    kind: 'results',
    ...leg,
    results,
    proof,
    ...share(byzantineNode, said),
    ...changes,
  });

  test('whoever signed others than f + 1 attest, also of fewer steps', () => {
    expect(isConvicted(against([result('one', 'true'), result('two', 'false')]))).toBe(true);
    expect(isConvicted(against([result('one', 'false')]))).toBe(true);
  });

  test('nobody who says the same, stopped early, or went further than the others', () => {
    expect(isConvicted(against(results))).toBe(false);
    expect(isConvicted(against(results.slice(0, 1)))).toBe(false);
    expect(isConvicted(against([...results, result('three', 'true')]))).toBe(false);
  });

  test('nobody by results that f + 1 did not attest, or by a share of somebody else', () => {
    const said = [result('one', 'false')];
    expect(isConvicted(against(said, { proof: none }))).toBe(false);
    expect(isConvicted(against(said, { share: { ...share(third, said).share, index: 1 } }))).toBe(false);
  });
});
