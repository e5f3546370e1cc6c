import { agreement, consistentCertificates } from '@qflow/checkers';
import { type Answer, verifyAnswer } from '@qflow/engine';
import { idealCrypto } from '@qflow/simulation';
import { describe, expect, test } from 'vitest';
import { clusterPlace, type EngineClusterSettings, engineCluster } from './worlds/engine-cluster.ts';
import { realCrypto } from './worlds/real-crypto.ts';

const cryptographies = { 'ideal cryptography': idealCrypto, 'the signatures that ship': realCrypto };

/** A short life with a crash in it. */
function run(crypto: NonNullable<EngineClusterSettings['crypto']>, seed: number) {
  const cluster = engineCluster({ seed, nodes: 4, crypto });
  const { world, events } = cluster;
  const answered = cluster.load(25, 600);
  world.run({ untilMs: 300 });
  world.crash(2);
  world.run({ untilMs: 400 });
  cluster.restart(2);
  let last: Answer | undefined;
  world.run({ untilMs: 700 });
  cluster.ask(2, { kind: 'read', key: 'k1' }, (answer) => {
    last = answer;
  });
  world.run({ untilMs: 3_000, until: () => last !== undefined });
  return { world, history: { events }, answered: answered(), last };
}

describe.each(Object.entries(cryptographies))('a simulated cluster with %s', (_, crypto) => {
  const { world, history, answered, last } = run(crypto, 1);

  test('agrees, and answers with proofs that hold', () => {
    expect(answered).toBeGreaterThan(15);
    expect(agreement().check(history).verdict).toBe('pass');
    expect(consistentCertificates().check(history).verdict).toBe('pass');
    if (last?.outcome !== 'ok') {
      throw new Error(`the last read was not answered: ${JSON.stringify(last)}`);
    }
    expect(verifyAnswer(world.verifier, clusterPlace, last.request, last.result, last.proof)).toEqual({ valid: true });
  });

  test('takes no answer whose proof was made up', () => {
    if (last?.outcome !== 'ok') {
      throw new Error(`the last read was not answered: ${JSON.stringify(last)}`);
    }
    const { certificate } = last.proof;
    const made = certificate.proof.map((byte, place) => (place === 5 ? byte ^ 1 : byte));
    const forged = { ...last.proof, certificate: { ...certificate, proof: made } };
    expect(verifyAnswer(world.verifier, clusterPlace, last.request, last.result, forged)).toMatchObject({
      valid: false,
    });
  });

  test('repeats itself from its seed', () => {
    expect(run(crypto, 1).world.fingerprint()).toBe(world.fingerprint());
  });
});
