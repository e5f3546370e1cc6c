import { corePlugin, type Experiment, type Plugin, Registry } from '@qflow/core';
import { namespaces, processes, simulation } from '@qflow/environments';
import { anythingAtOnce, quickSet } from '@qflow/plugin';
import { etcd, nats, postgres, promiseChecks, redis, stepFaults } from '@qflow/systems';
import { qflowPlugin } from '@qflow/targets/qflow';
import { platformPlugins } from '../platforms/built-in.ts';
import { endlessLimit } from '../terminal/endless-limit.ts';
import { suitesPlugin } from './suites.ts';

/** A module of the user's that exports a target. */
export interface TargetModule {
  /** The name of its target in orders and journals. */
  readonly name: string;
  readonly path: string;
}

/** The user's files that extend the registry. Plain data: each thread loads them for itself. */
export interface Sources {
  /** Absolute path of a configuration file that adds plugins. */
  readonly config?: string | undefined;
  readonly module?: TargetModule | undefined;
}

/** The registry, and the selections of experiments that the command offers. */
export interface Catalogues extends Sources {
  readonly registry: Registry;
  /** Those that only simulated worlds are asked. */
  readonly worlds?: readonly Experiment[];
  /** What a first run takes: about a minute in all on real processes. */
  readonly quickSet: readonly Experiment[];
}

const builtIn: readonly Plugin[] = [
  corePlugin,
  {
    name: 'environments',
    environments: {
      processes,
      namespaces,
      simulation: (options?: object) => simulation({ ...endlessLimit(), ...options }),
    },
  },
  ...platformPlugins,
  suitesPlugin,
  qflowPlugin,
  { name: 'applications', checks: promiseChecks },
  { name: 'etcd', targets: { etcd } },
  { name: 'redis', targets: { redis } },
  { name: 'qflow-databases', targets: { postgres, nats }, faults: stepFaults },
];

export const catalogues = (): Catalogues => ({ registry: new Registry(builtIn), worlds: [anythingAtOnce], quickSet });
