import type { Environment } from '@qflow/core';
import type { RunFlags } from '../terminal/run-flags.ts';

interface Choices {
  readonly isEnvironmentNamed: boolean;
  /** The other environments that can run the target. */
  readonly elsewhere: readonly Environment[];
  readonly warnings: string[];
}

/**
 * The simulation that stands in for real processes, if the user has asked for that. Where the flag cannot apply, it is a warning and no
 * misuse: `npm start` passes it beside the user's own arguments, and the run stays as real as it was.
 */
export function simulationFallbackOf(
  flags: RunFlags,
  { isEnvironmentNamed, elsewhere, warnings }: Choices,
): Environment | undefined {
  if (flags.simulationFallback !== true) return undefined;
  const simulation = elsewhere.find(({ name }) => name === 'simulation');
  const obstacles = {
    'an environment is named': isEnvironmentNamed,
    'this system cannot be simulated': simulation === undefined,
    'it is for single runs, and not for --seeds': flags.seeds !== undefined,
  };
  const [why] = Object.entries(obstacles).find(([, applies]) => applies) ?? [];
  if (why === undefined) return simulation;
  warnings.push(`Warning: --simulation-fallback has no effect, since ${why}`);
  return undefined;
}
