import {
  configured,
  type Experiment,
  explicitTimeline,
  type FailureKind,
  fitted,
  Misuse,
  plainConfiguration,
  type RunConfiguration,
  type RunFile,
  type Shrunk,
  shrink,
} from '@qflow/core';
import type { Catalogues, Program } from '@qflow/runner';
import { partsOf, type RunReport, registeredTarget } from '@qflow/runner';
import type { Runs } from './runs.ts';
import { RunLost } from './threads.ts';

export interface ShrunkRun extends Shrunk {
  readonly before: RunConfiguration;
  /** The smallest run that fails alike: all that decides it, and what came of it. */
  readonly file: RunFile;
}

/** Reduces a run that failed to a minimal one that fails in the same way, within a time. */
export async function shrinkRun(
  { file: original, failure, faults }: Pick<RunReport, 'file' | 'faults'> & { readonly failure: FailureKind },
  program: Program,
  runs: Runs,
  catalogues: Catalogues,
  isOver: () => boolean,
): Promise<ShrunkRun> {
  const { experiment } = partsOf({ experiment: original.experiment, target: original.target.name }, catalogues);
  const given = original.configuration ?? configurationOf(experiment, original, catalogues);
  /** What came of the runs that failed alike. */
  const files = new Map<string, RunFile>();

  const fails = async (configuration: RunConfiguration): Promise<boolean> => {
    const { settings, rules, seed, target } = original;
    try {
      configured(experiment, configuration, catalogues.registry);
      const order = { program, experiment: experiment.name, target: target.name, seed, settings, rules, configuration };
      const report = await runs.run({ ...order, alike: failure });
      if (report.failsAlike) files.set(JSON.stringify(configuration), report.file);
      return report.failsAlike;
    } catch (thrown) {
      // It cannot be had so, or did not come to its end: neither is the failure that is looked for.
      if (thrown instanceof Misuse || thrown instanceof RunLost) return false;
      throw thrown;
    }
  };

  // Repetitions and victims that chance chose are written down, if the run stays the same failure so.
  const explicit = explicitTimeline(given, faults, original.settings.duration);
  const isSame = JSON.stringify(explicit) === JSON.stringify(given);
  const start = !isSame && (await fails(explicit)) ? explicit : given;
  const shrunk = await shrink({ configuration: start, fails, isOver, atOnce: runs.width });
  const file = files.get(JSON.stringify(shrunk.configuration)) ?? { ...original, configuration: given };
  return { ...shrunk, before: given, file };
}

/** The experiment's own configuration as the run had it: fitted to its blast radius, and in rounds. */
function configurationOf(
  experiment: Experiment,
  { settings, target, hasRounds }: RunFile,
  catalogues: Catalogues,
): RunConfiguration {
  const environment = settings.blastRadius === undefined ? undefined : catalogues.registry.environment('simulation');
  const fit =
    environment &&
    fitted(experiment, { environment, target: registeredTarget(target.name, catalogues).target, settings });
  return { ...plainConfiguration(typeof fit === 'object' ? fit : experiment), ...(hasRounds && { hasRounds }) };
}
