import { describe, expect, test } from 'vitest';
import { type ConsensusRun, runConsensus } from '../worlds/consensus-run.ts';
import { smallQuorumCrypto } from '../worlds/small-quorum-crypto.ts';
import { brokenNodes } from './catalogue.ts';

/** Seeds that each broken node gets at most, those that show rarely more of them, and in how many it has to be caught. */
const showRarely = ['quorum-too-small', 'forged-piece-taken', 'votes-lost-by-compaction'];
const seedsOf = (name: string): number => (showRarely.includes(name) ? 480 : 60);
const least: Readonly<Record<string, number>> = {
  'double-vote': 20,
  'votes-not-durable': 15,
  'quorum-too-small': 4,
  'parent-certificate-ignored': 20,
  'finalize-after-timeout': 20,
  'acknowledges-before-quorum': 20,
  'half-snapshot-taken': 3,
  'forged-piece-taken': 2,
  'votes-lost-by-compaction': 2,
};

/** Those that break nothing that a world without clients of experiments sees: `detection/catalogue.ts` has them. */
const shownByExperiments = [
  'any-epoch-will-do',
  'dials-what-peers-say',
  'health-is-constant',
  'keeps-a-handle',
  'mempool-without-bound',
  'steps-on-the-event-loop',
  'strangers-keep-peers-out',
  'acknowledges-without-quorum',
  'stores-after-sending',
  'trusts-late-heartbeats',
  'waits-for-time-out',
  'replays-after-restart',
  'carries-out-twice',
  'timeout-never-grows',
  'certificates-checked-late',
  'believes-the-name',
  'evidence-without-effect',
  'counts-every-key',
  'clients-unverified',
  'shares-unverified',
  'waits-for-all',
  'smaller-side-dropped',
  'one-queue-for-all',
  'never-asks-for-life',
  'reads-not-validated',
  'tokens-not-checked',
  'steps-without-bulkhead',
  'limits-between-steps',
  'reads-own-state',
  'latest-by-wall-clock',
  'ignores-full-disk',
  'falls-without-files',
  'delivers-on-arrival',
  'clock-not-persisted',
  'tells-the-same-two',
  'serves-unhashed',
];

/** Those that break what only flows show: `broken-flows.long.test.ts` has them. */
const shownByFlows = ['results-in-memory-only', 'effects-committed-twice', 'legs-unverified', 'executors-not-replaced'];

function runBroken(name: string, seed: number): ConsensusRun {
  const rules = brokenNodes.find((broken) => broken.name === name)?.rules;
  if (rules === undefined) {
    throw new Error(`There is no broken node "${name}".`);
  }
  switch (name) {
    case 'quorum-too-small':
      // Keys have to be dealt for the broken quorum, too.
      return runConsensus({ seed, rules, crypto: smallQuorumCrypto, malicious: false });
    case 'forged-piece-taken':
      return runConsensus({ seed, rules, malicious: { forges: 1 } });
    default:
      return runConsensus({ seed, rules });
  }
}

describe('a cluster of broken nodes', () => {
  test('is known for each of them', () => {
    expect(brokenNodes.map(({ name }) => name).sort()).toEqual(
      [...Object.keys(least), ...shownByExperiments, ...shownByFlows].sort(),
    );
  });

  test.each(Object.entries(least))(
    'is caught: %s, in at least %i seeds',
    (name, atLeast) => {
      const caught: string[] = [];
      for (let seed = 1; seed <= seedsOf(name) && caught.length < atLeast; seed += 1) {
        const { violations } = runBroken(name, seed);
        if (violations.size > 0) caught.push(`${seed} (${[...violations.keys()].join(', ')})`);
      }
      console.info(`${name}: caught in seeds ${caught.join(', ')}`);
      expect(caught).toHaveLength(atLeast);
    },
    900_000,
  );
});
