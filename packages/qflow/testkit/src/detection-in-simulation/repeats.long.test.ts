import { firstDifference } from '@qflow/simulation';
import { describe, expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import { runSound, soundRun } from '../detection/sound-runs.ts';
import { simulatedExperiments } from '../simulated-experiments.ts';

const seeds = Array.from({ length: seedCount(1, 5) }, (_, index) => index + 1);

// As they are written, since half of the experiments need all their time to pass.
describe.each(simulatedExperiments.map(({ name }) => ({ name })))('$name in simulation', ({ name }) => {
  test.each(seeds)(
    'comes out the same from seed %i, event by event, and passes in another order too',
    async (seed) => {
      const first = await soundRun(name, seed);
      expect(first.verdict, first.reason).toBe('pass');
      expect(first.fingerprint).toMatch(/^[0-9a-f]{16}$/);
      // Each node for itself this time: whatever they share in the other runs has to be what each of them would come to.
      const again = await runSound(name, seed, {}, { sharesWork: false });
      if (again.fingerprint !== first.fingerprint) {
        let sharesWork = false;
        const differs = await firstDifference(seed, (_, journal) => {
          sharesWork = !sharesWork;
          return runSound(name, seed, {}, { journal, sharesWork });
        });
        throw new Error(differs?.message ?? 'two runs differed, and two more with a journal did not');
      }
      const reordered = await soundRun(name, seed + 1);
      expect(reordered.checks, reordered.reason).toEqual(first.checks);
    },
    600_000,
  );
});
