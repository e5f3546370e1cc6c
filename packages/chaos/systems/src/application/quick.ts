import type { Service } from '@qflow/core';
import type { Application } from './application.ts';
import { APP_SUITE } from './experiment.ts';
import { byRole } from './suite.ts';

const QUICK_EXPERIMENTS = 4;

/** The names of the most telling experiments: first those that test a stated promise, then one for each service. */
export function quickNames(application: Application): readonly string[] {
  const { once, without: optional = {} } = application.requests.promises ?? {};
  const [dependencies, workers, servers] = byRole(application);
  const named = (services: readonly Service[], scenario: string): string[] =>
    services.map(({ name }) => `${APP_SUITE}/${name}-${scenario}`);
  const counted = dependencies.find(({ name }) => name === once?.ask?.service) ?? dependencies[0];
  const ranked = [
    ...named(dependencies.slice(0, 1), 'down'),
    ...named(once === undefined || counted === undefined ? [] : [counted], 'answer-lost'),
    ...named(
      dependencies.filter(({ name }) => Object.hasOwn(optional, name)),
      'silent',
    ),
    ...named(workers, 'killed'),
    ...named(servers, application.hosting.stopScenario ?? 'stopped'),
    ...named(dependencies.slice(1), 'down'),
    ...named(servers, 'killed'),
    ...named(dependencies, 'answer-lost'),
  ];
  return [...new Set(ranked)].slice(0, QUICK_EXPERIMENTS);
}
