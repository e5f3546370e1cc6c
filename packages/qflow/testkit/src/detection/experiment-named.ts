import type { Experiment } from '@qflow/core';
import { experimentCatalogue } from '@qflow/plugin';

/** The experiment as it ships. @throws Error when there is none of that name */
export function experimentNamed(name: string): Experiment {
  const found = experimentCatalogue.find((experiment) => experiment.name === name);
  if (found === undefined) {
    throw new Error(`There is no experiment "${name}".`);
  }
  return found;
}
