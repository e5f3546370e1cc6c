import type { Environment } from '@qflow/core';
import { offersOf } from '@qflow/core';
import { namespaces, processes, simulation } from '@qflow/environments';
import { qflow } from '@qflow/targets';

/** What each environment offers on a machine that lacks nothing, so that the pages are the same everywhere. */
export const environments: readonly Environment[] = [simulation(), processes(), namespaces()].map(
  ({ lacks = {}, ...environment }) => ({
    ...environment,
    offers: offersOf({ offers: [...environment.offers, ...Object.keys(lacks)] }, qflow()),
  }),
);

/** The names of those in which something can be done. */
export function whereIn(isPossible: (environment: Environment) => boolean): string {
  const names = environments.filter(isPossible).map(({ name }) => name);
  return names.length === environments.length ? 'all' : names.join(', ');
}
