import { Misuse, misfit } from '@qflow/core';
import { openConfiguration } from '../configuration/document.ts';
import type { Catalogues } from '../plugins/catalogues.ts';
import type { Io } from '../terminal/io.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { withQuickGuess } from './quick.ts';
import { type RunRequest, resolveRequest } from './request.ts';

/**
 * What was asked for. With `--simulation-fallback`, a quick set of which nothing can run on real processes here runs in simulation,
 * and that is said: a first look shows something on every machine. @throws Misuse
 */
export async function requestFor(
  names: readonly string[],
  flags: RunFlags,
  io: Io,
  catalogues: Catalogues,
): Promise<RunRequest> {
  const file = flags.config === undefined ? undefined : openConfiguration(flags.config, io.workingDirectory);
  // Before the validation, since a guess may be the reason why that fails.
  for (const mark of file?.marks ?? []) io.error(`Warning: ${mark}\n`);
  if (file?.isEmpty) {
    const problem = `${flags.config} is empty`;
    if (names.length === 0 && flags.target === undefined) {
      throw new Misuse(
        '--config',
        `${problem}, so Qflow would be tested; "qflow-chaos init" describes your own system`,
      );
    }
    io.error(`Warning: ${problem}\n`);
  }
  const request = await resolveRequest(names, flags, io, catalogues);
  const why = flags.quick === true && request.simulationFallback !== undefined ? await whyNothingRuns(request) : null;
  if (why === null) return withQuickGuess(request);
  io.out(`The quick set runs in simulation, since it cannot run on real processes here: ${why.replace(/\.$/, '')}.\n`);
  const { simulationFallback, ...others } = flags;
  return withQuickGuess(await resolveRequest(names, { ...others, env: 'simulation' }, io, catalogues));
}

/** Null when one of them can run. */
async function whyNothingRuns({ experiments, environment, target }: RunRequest): Promise<string | null> {
  const unfit = await environment.unfit(target);
  const obstacles = experiments.map((one) => misfit(one, environment, target));
  return unfit ?? (obstacles.includes(null) ? null : (obstacles[0] ?? null));
}
