import { resolve } from 'node:path';
import { Misuse, type RunFile } from '@qflow/chaos-core';
import type { Catalogues, TargetModule } from '../catalogues.ts';
import { isModule } from '../module/load.ts';
import { chosenTarget } from '../run/chosen-target.ts';
import { shownPath } from '../run/run-directory.ts';
import { shellWord } from './shell-word.ts';

/** Catalogues with the target and the experiments of a user's module, for runs that ask for both by name. @throws Misuse */
export async function withModule(catalogues: Catalogues, module: TargetModule | null): Promise<Catalogues> {
  if (module === null) return catalogues;
  const { target, experiments } = await chosenTarget(
    { target: module.path },
    {},
    { workingDirectory: '.' },
    catalogues,
  );
  return { ...catalogues, experiments, targets: { [module.name]: () => target }, module };
}

/**
 * The module that a journal is run with. Only the user names it: a journal may come from anybody, and loading a module runs its code.
 * @throws Misuse
 */
export function moduleFor({ target: { name } }: RunFile, said: string | undefined, workingDirectory: string) {
  if (said === undefined && !isModule(name)) return null;
  if (said === undefined)
    throw new Misuse('--target', `this run was made with a module of your own; add --target ${name}`);
  if (!isModule(said)) throw new Misuse('--target', `--target ${said}: name a module here, such as target.ts`);
  return { name, path: resolve(workingDirectory, said) };
}

/** The command that repeats the run in this journal. */
export function replayOf(journal: string, { module }: Catalogues, workingDirectory: string): string {
  const flag = module === undefined ? '' : ` --target ${shellWord(shownPath(module.path, workingDirectory))}`;
  return `qflow-chaos replay ${shellWord(shownPath(journal, workingDirectory))}${flag}`;
}
