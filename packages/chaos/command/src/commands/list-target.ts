import type { Experiment } from '@qflow/core';
import {
  type Catalogues,
  chosenTarget,
  openConfiguration,
  readConfiguration,
  withExtending,
  withPlugins,
} from '@qflow/runner';
import type { Io } from '@qflow/runner/terminal';
import type { ListFlags } from './list.ts';

/** The experiments that `run` can name with these flags. A plain `list` does not load this file. @throws Misuse */
export async function experimentsFor(flags: ListFlags, io: Io, known: Catalogues): Promise<readonly Experiment[]> {
  const file = flags.config === undefined ? {} : readConfiguration(flags.config, io.workingDirectory, io.environment);
  const catalogues = await withPlugins(known, flags.config, io);
  const open = () => openConfiguration(flags.config!, io.workingDirectory);
  return withExtending(await chosenTarget(flags, file, io, catalogues), file, catalogues, open).experiments;
}
