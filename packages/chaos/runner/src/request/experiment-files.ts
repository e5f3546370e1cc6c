import { type Experiment, Misuse } from '@qflow/core';
import { experimentsOf } from '@qflow/systems';
import { openConfiguration } from '../configuration/document.ts';
import { experimentFrom, experimentSchema, placedIn, type WrittenExperiment } from '../configuration/experiments.ts';
import { extending, type Scope } from '../configuration/extending.ts';
import { wrongIn } from '../configuration/read.ts';
import type { Configuration } from '../configuration/schema.ts';
import type { Catalogues } from '../plugins/catalogues.ts';
import type { ChosenTarget } from './chosen-target.ts';

export const isExperimentFile = (name: string): boolean => /\.ya?ml$/i.test(name);

export const scopeOf = (
  { target, own, experiments }: Pick<ChosenTarget, 'target' | 'own' | 'experiments'>,
  { registry, worlds = [] }: Catalogues,
): Scope => ({ registry, target, known: [...(own === null ? worlds : []), ...experiments] });

/** The experiment in a file of its own, such as a search saves. @throws Misuse */
export function experimentInFile(
  file: string,
  workingDirectory: string,
  chosen: ChosenTarget,
  catalogues: Catalogues,
): Experiment {
  const { said, placeOf } = openConfiguration(file, workingDirectory, 'experiment');
  if (['target', 'experiments'].some((key) => key in Object(said)))
    throw new Misuse(file, `${file} is a configuration, not one experiment; write --config ${file}`);
  const wrong = wrongIn(experimentSchema, said, []);
  if (wrong !== undefined) throw new Misuse(file, `${placeOf(wrong.path, wrong.isKey)}: ${wrong.message}`);
  const written = said as WrittenExperiment;
  if (written.extends !== undefined) return extending(written, scopeOf(chosen, catalogues), placedIn(placeOf));
  const plain = experimentFrom(written, catalogues.registry, placedIn(placeOf));
  return chosen.own === null ? plain : experimentsOf(chosen.own, [plain]).find(({ name }) => name === plain.name)!;
}

/** Adds the experiments of a configuration that extend others: only the target knows those. @throws Misuse */
export function withExtending(
  chosen: ChosenTarget,
  { experiments = [] }: Pick<Configuration, 'experiments'>,
  catalogues: Catalogues,
  open: () => ReturnType<typeof openConfiguration>,
): ChosenTarget {
  const soFar = { ...chosen, experiments: [...chosen.experiments] };
  for (const [index, written] of experiments.entries()) {
    if (typeof written === 'string' || written.extends === undefined) continue;
    const placed = placedIn(open().placeOf, ['experiments', index]);
    placed(['name'], () => {
      if (soFar.experiments.some(({ name }) => name === written.name))
        throw new Misuse(written.name, `another experiment is named "${written.name}"; rename this one`);
    });
    soFar.experiments.push(extending(written, scopeOf(soFar, catalogues), placed));
  }
  return soFar;
}
