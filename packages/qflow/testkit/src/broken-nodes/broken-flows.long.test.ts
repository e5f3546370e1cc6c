import { describe, expect, test } from 'vitest';
import { runFlows } from '../worlds/flow-run.ts';
import { brokenNodeNamed } from './named.ts';

/** Seeds that each broken node gets at most, and in how many of them it has to be caught: then it is done. */
const seeds = 40;
const least: Readonly<Record<string, number>> = {
  'results-in-memory-only': 5,
  'effects-committed-twice': 5,
  'legs-unverified': 5,
  'executors-not-replaced': 5,
};

describe('a cluster of nodes that are broken about flows', () => {
  test.each(Object.entries(least))(
    'is caught: %s, in at least %i seeds',
    (name, atLeast) => {
      const { rules } = brokenNodeNamed(name);
      const caught: string[] = [];
      for (let seed = 1; seed <= seeds && caught.length < atLeast; seed += 1) {
        const { violations } = runFlows({ seed, rules });
        if (violations.size > 0) caught.push(`${seed} (${[...violations.keys()].join(', ')})`);
      }
      console.info(`${name}: caught in seeds ${caught.join(', ')}`);
      expect(caught).toHaveLength(atLeast);
    },
    900_000,
  );
});
