import { type Experiment, Misuse, sizedFor } from '@qflow/core';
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
  const placed = placedIn(placeOf);
  if (written.extends !== undefined) return extending(written, scopeOf(chosen, catalogues), placed);
  const unsized = experimentFrom(written, catalogues.registry, placed);
  const plain = placed([], () => sizedFor(chosen.target, unsized));
  return chosen.own === null ? plain : experimentsOf(chosen.own, [plain]).find(({ name }) => name === plain.name)!;
}

/** Completes the experiments of a configuration. Only the target knows their size, and the experiments that they extend. @throws Misuse */
export function withWrittenExperiments(
  chosen: ChosenTarget,
  { experiments = [] }: Pick<Configuration, 'experiments'>,
  catalogues: Catalogues,
  open: () => ReturnType<typeof openConfiguration>,
): ChosenTarget {
  const soFar = { ...chosen, experiments: [...chosen.experiments] };
  for (const [index, written] of experiments.entries()) {
    if (typeof written === 'string') continue;
    const placed = placedIn(open().placeOf, ['experiments', index]);
    if (written.extends === undefined) {
      soFar.experiments = soFar.experiments.map((one) =>
        one.name === written.name ? placed([], () => sizedFor(chosen.target, one)) : one,
      );
      continue;
    }
    placed(['name'], () => {
      if (soFar.experiments.some(({ name }) => name === written.name))
        throw new Misuse(written.name, `another experiment is named "${written.name}"; rename this one`);
    });
    soFar.experiments.push(extending(written, scopeOf(soFar, catalogues), placed));
  }
  return soFar;
}
