import { resolve } from 'node:path';
import { Misuse, type RunFile } from '@qflow/core';
import type { Catalogues, TargetModule } from '@qflow/runner';
import { chosenTarget, isModule, overridden } from '@qflow/runner';
import { shownPath } from '@qflow/runner/results';
import { shellWord } from '@qflow/runner/terminal';

/** Catalogues with the target and the experiments of a user's module, for runs that ask for both by name. @throws Misuse */
export async function withModule(catalogues: Catalogues, module: TargetModule | null): Promise<Catalogues> {
  if (module === null) return catalogues;
  const { target, own } = await chosenTarget({ target: module.path }, {}, { workingDirectory: '.' }, catalogues);
  const plugin = { name: module.path, targets: { [module.name]: () => own ?? target } };
  return { ...catalogues, registry: overridden(catalogues.registry, plugin), module };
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

/** The flags that load the user's target and plugins again, each after a space. */
export function replayFlagsOf(catalogues: Catalogues, workingDirectory: string): string {
  const { module } = catalogues;
  const flag = module === undefined ? '' : ` --target ${shellWord(shownPath(module.path, workingDirectory))}`;
  return flag + configFlag(catalogues, workingDirectory);
}

/** The command that repeats the run in this journal. */
export const replayOf = (journal: string, flags: string): string => `qflow-chaos replay ${shellWord(journal)}${flags}`;

/** The flag that loads the same plugins again, after a space; empty without plugins. */
export const configFlag = ({ config }: Catalogues, workingDirectory: string): string =>
  config === undefined ? '' : ` --config ${shellWord(shownPath(config, workingDirectory))}`;
