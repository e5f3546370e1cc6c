import type { Environment, EnvironmentName, Experiment, Target } from '@qflow/chaos-core';
import type { SimulationOptions } from '@qflow/environments';
import type { OwnSystem } from '@qflow/own-systems';

/** A module of the user's that exports a target. */
export interface TargetModule {
  /** The name of its target in orders and journals. */
  readonly name: string;
  readonly path: string;
}

/** All that can be chosen from. The only place that knows every part. */
export interface Catalogues {
  readonly experiments: readonly Experiment[];
  /** Those that only simulated worlds are asked. */
  readonly worlds?: readonly Experiment[];
  /** What a first run takes: at most a minute in all on real processes. */
  readonly quickSet: readonly Experiment[];
  readonly environments: Readonly<Record<EnvironmentName, () => Environment>> & {
    readonly simulation?: (options?: Pick<SimulationOptions, 'journal'>) => Environment;
  };
  readonly targets: Readonly<Record<string, () => Target>>;
  /** Those that others made, with what belongs to them. */
  readonly systems?: Readonly<Record<string, () => OwnSystem>>;
  /** Where the target and the experiments come from, if not from this program. */
  readonly module?: TargetModule;
}

export async function catalogues(): Promise<Catalogues> {
  const [
    { anythingAtOnce, experimentCatalogue, quickSet },
    { namespaces, processes, simulation },
    { qflow },
    { etcd, redis },
  ] = await Promise.all([
    import('@qflow/suites'),
    import('@qflow/environments'),
    import('@qflow/targets/qflow'),
    import('@qflow/own-systems'),
  ]);
  return {
    experiments: experimentCatalogue,
    worlds: [anythingAtOnce],
    quickSet,
    environments: { processes, namespaces, simulation },
    targets: { qflow },
    systems: { etcd, redis },
  };
}
