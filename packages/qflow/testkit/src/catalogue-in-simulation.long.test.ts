import { simulation } from '@qflow/environments';
import { markCatalogue } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { describe, expect, test } from 'vitest';
import { runOnce } from './detection/run.ts';
import { drawnBy, simulatedExperiments } from './simulated-experiments.ts';

/**
 * Seeds of drawn worlds: few, so that this takes half a minute of processor time, and such that each mark is reached, most of
 * them by several runs. An experiment that is not named has seed 1. `qflow-chaos run --env simulation --seeds 1..1000` does
 * more, and `every-experiment.system.test.ts` runs each experiment as it is written.
 */
const seedsOf: Readonly<Record<string, readonly number[]>> = {
  'nodes/single-failure': [2],
  'nodes/leader-failure': [1, 2],
  'nodes/multiple-failures': [2],
  'nodes/recovery-and-rejoin': [1, 2],
  'nodes/failure-during-state-sync': [1, 2],
  'nodes/partial-failure': [2],
  'nodes/random-failures-under-load': [2],
  // As long as five others, and reaches no mark that they do not.
  'nodes/recovery-time-analysis': [],
  'network/intermittent-connectivity': [2],
};
const chosen = simulatedExperiments.flatMap((experiment) =>
  (seedsOf[experiment.name] ?? [1]).map((seed) => ({ experiment, seed })),
);

const reached = new Map<string, string[]>(markCatalogue.map(({ name }) => [name, []]));

describe('in simulation', () => {
  test.each(chosen.map((one) => ({ ...one, name: one.experiment.name })))(
    '$name does not fail in the world that seed $seed draws',
    async ({ experiment, seed }) => {
      const { result } = await runOnce({
        experiment: drawnBy(seed, experiment),
        environment: simulation(),
        target: qflow(),
        seed,
      });
      for (const mark of result.marks ?? []) {
        reached.get(mark)?.push(`${experiment.name} ${seed}`);
      }
      if (result.verdict === 'fail' || result.verdict === 'aborted') {
        const replay = `qflow-chaos run ${experiment.name} --env simulation --seed ${seed} --draw`;
        expect.fail(`${result.verdict}: ${result.reason}\nreplay: ${replay}`);
      }
    },
    300_000,
  );

  // Last: it counts what the runs above came through.
  test('every mark is reached', () => {
    for (const [name, where] of reached) {
      console.info(`${name}: ${where.length} of ${chosen.length} runs, ${where.slice(0, 3).join(', ')}`);
    }
    const never = markCatalogue.filter(({ name }) => reached.get(name)?.length === 0);
    expect(never.map(({ name, meaning }) => `${name} (${meaning})`)).toEqual([]);
  });
});
