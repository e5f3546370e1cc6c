import type { CheckResult, ExperimentResult } from '@qflow/core';
import { type SimulationOptions, simulation } from '@qflow/environments';
import { qflow } from '@qflow/targets';
import type { Detection } from './detection.ts';
import { experimentNamed } from './experiment-named.ts';
import { runOnce } from './run.ts';

/** Where a simulated cluster runs, and with which settings. */
export type World = Pick<Detection, 'links' | 'transport' | 'timing'>;

/** What of a run is compared, and judged by others. */
export interface SoundRun extends Pick<ExperimentResult, 'verdict' | 'reason' | 'fingerprint'> {
  readonly checks: readonly Pick<CheckResult, 'name' | 'verdict'>[];
  /** Names of the events by which the report says that the system helped itself. */
  readonly mechanisms: readonly string[];
}

const runs = new Map<string, Promise<SoundRun>>();

/** An experiment in simulation, on the engine that ships. It is run once, however many tests ask for it. */
export function soundRun(experiment: string, seed: number, world: World = {}): Promise<SoundRun> {
  const name = JSON.stringify([experiment, seed, world.links, world.transport, world.timing]);
  const run = runs.get(name) ?? runSound(experiment, seed, world);
  runs.set(name, run);
  return run;
}

/**
 * The first seed as users run it. All others have the same events at the same time, lists of peers, each in an order that nobody
 * promised: no verdict may depend on it.
 */
export async function runSound(
  experiment: string,
  seed: number,
  world: World,
  more: SimulationOptions = {},
): Promise<SoundRun> {
  const { result, mechanisms } = await runOnce({
    experiment: experimentNamed(experiment),
    environment: simulation({
      ...simulationOf(world),
      ...(seed === 1 ? {} : { orderSeed: `another ${seed}` }),
      ...more,
    }),
    target: qflow({ timing: world.timing ?? {} }),
    seed,
    settings: { metricsCollection: false },
  });
  const { verdict, reason, fingerprint, checks } = result;
  return {
    verdict,
    reason,
    fingerprint,
    checks: checks.map(({ name, verdict: judged }) => ({ name, verdict: judged })),
    mechanisms,
  };
}

export const simulationOf = ({ links, transport }: World): SimulationOptions => ({
  ...(links === undefined ? {} : { link: links }),
  ...(transport === undefined ? {} : { transport }),
});
