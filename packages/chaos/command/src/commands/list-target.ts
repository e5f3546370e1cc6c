import { type Experiment, fit, Obstacle } from '@qflow/core';
import { protocolExperiments } from '@qflow/plugin';
import {
  type Catalogues,
  chosenTarget,
  defaultEnvironmentOf,
  openConfiguration,
  readConfiguration,
  withPlugins,
  withWrittenExperiments,
} from '@qflow/runner';
import type { Io } from '@qflow/runner/terminal';
import type { Listed, ListFlags } from './list.ts';

/**
 * The experiments that `run` can name with these flags: first those that fit the target, then the others with a mark.
 * A plain `list` does not load this file. @throws Misuse
 */
export async function experimentsFor(flags: ListFlags, io: Io, known: Catalogues): Promise<readonly Listed[]> {
  const file = flags.config === undefined ? {} : readConfiguration(flags.config, io.workingDirectory, io.environment);
  const catalogues = await withPlugins(known, flags.config, io);
  const open = () => openConfiguration(flags.config!, io.workingDirectory);
  const { target, experiments } = withWrittenExperiments(
    await chosenTarget(flags, file, io, catalogues),
    file,
    catalogues,
    open,
  );
  if ((flags.config ?? flags.target) === undefined) return experiments;
  const { registry } = catalogues;
  const environment = registry.environment(
    target.environment ?? file.environment ?? (await defaultEnvironmentOf(target, registry)),
  );

  const markOf = (experiment: Experiment): readonly [rank: number, mark: string] => {
    const found = fit(experiment, { environment, target });
    if (found instanceof Obstacle && found.kind !== 'environment') {
      const isOfQflow = protocolExperiments.some(({ name }) => name === experiment.name);
      if (isOfQflow) return [5, "needs Qflow's protocol"];
      const isCurable = found.key !== undefined && experiment.inapplicable === undefined;
      return isCurable ? [2, `add "${found.key}"`] : [4, 'does not fit this target'];
    }
    if (experiment.inapplicable !== undefined)
      return [3, `needs ${experiment.about === 'peers' ? '' : 'a '}${experiment.about}`];
    return found instanceof Obstacle ? [1, `not with --env ${environment.name}`] : [0, ''];
  };
  return experiments
    .map((experiment) => ({ experiment, mark: markOf(experiment) }))
    .toSorted((one, other) => one.mark[0] - other.mark[0])
    .map(({ experiment: { name, question }, mark }) => ({ name, question, ...(mark[1] !== '' && { unfit: mark[1] }) }));
}
