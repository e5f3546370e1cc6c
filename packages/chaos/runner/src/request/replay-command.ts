import { flagsOf, type RunFile } from '@qflow/core';
import { shellWord } from '../terminal/shell-word.ts';

/** The one command that has a run again, exactly. `draws`: its configuration was drawn from the seed. */
export function replayCommand(
  file: Pick<RunFile, 'experiment' | 'seed' | 'target' | 'settings'>,
  draws: boolean,
): string {
  return [
    `qflow-chaos run ${file.experiment} --env simulation --seed ${file.seed}`,
    ...targetFlags(file.target.name).map(shellWord),
    ...(draws ? ['--draw'] : []),
    ...flagsOf(file.settings),
  ].join(' ');
}

/** The target that is taken when none is named needs no flag. */
export const targetFlags = (name: string): readonly string[] => (name === 'qflow' ? [] : ['--target', name]);
