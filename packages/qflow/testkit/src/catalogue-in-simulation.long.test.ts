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

type Chosen = (typeof chosen)[number];
const runs = new Map<Chosen, ReturnType<typeof runOnce>>();

/** The test of the marks needs every run, also those whose own tests belong to another part of the long tier. */
async function resultOf(one: Chosen) {
  const { experiment, seed } = one;
  const run =
    runs.get(one) ??
    runOnce({ experiment: drawnBy(seed, experiment), environment: simulation(), target: qflow(), seed });
  runs.set(one, run);
  return (await run).result;
}

describe('in simulation', { timeout: 600_000 }, () => {
  test.each(chosen)('$experiment.name does not fail in the world that seed $seed draws', async (one) => {
    const { verdict, reason } = await resultOf(one);
    const replay = `qflow-chaos run ${one.experiment.name} --env simulation --seed ${one.seed} --draw`;
    expect(['fail', 'aborted'], `${reason}\nreplay: ${replay}`).not.toContain(verdict);
  });

  test('every mark is reached', async () => {
    const reached = new Map<string, string[]>(markCatalogue.map(({ name }) => [name, []]));
    for (const one of chosen) {
      const { marks = [] } = await resultOf(one);
      for (const mark of marks) reached.get(mark)?.push(`${one.experiment.name} ${one.seed}`);
    }
    for (const [name, where] of reached) {
      console.info(`${name}: ${where.length} of ${chosen.length} runs, ${where.slice(0, 3).join(', ')}`);
    }
    const never = markCatalogue.filter(({ name }) => reached.get(name)?.length === 0);
    expect(never.map(({ name, meaning }) => `${name} (${meaning})`)).toEqual([]);
  });
});
