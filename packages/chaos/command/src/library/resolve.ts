import { randomInt } from 'node:crypto';
import {
  defaultSafetyRules,
  Misuse,
  memoryPlace,
  type Plugin,
  type RunnerOptions,
  type SuiteOptions,
  type System,
  type Target,
} from '@qflow/core';
import { withoutAdditions } from '@qflow/plugin';
import {
  acceptRules,
  baselineOf,
  CALLER,
  type Catalogues,
  catalogues,
  defaultTarget,
  greatestSeed,
  guarded,
  overridden,
  registeredTarget,
  validPlugin,
} from '@qflow/runner';
import { newRunId } from '@qflow/runner/results';
import { version } from '@qflow/runner/terminal';
import { type ChaosOptions, settingsOf, validate } from './options.ts';

export interface Resolved {
  readonly complete: SuiteOptions & RunnerOptions;
  /** With the caller's values registered under their names. */
  readonly catalogues: Catalogues;
  readonly targetName: string;
}

/** Fills in every default. Starts nothing and writes nothing. @throws Misuse */
export function resolved(options: ChaosOptions): Resolved {
  validate(options);
  const { target = defaultTarget, environment, experiments = [], catalogue, names = [], plugins = [] } = options;
  const targetName = nameOf(isSystem(target) ? target.target : target);
  const builtIn = catalogues();
  const registry = overridden(
    builtIn.registry.with(...plugins.map(pluginOf)),
    pluginOf({
      name: CALLER,
      experiments: [...(catalogue ?? []), ...experiments.filter((one) => typeof one !== 'string')].map(
        withoutAdditions,
      ),
      environments: typeof environment !== 'object' ? {} : { [environment.name]: () => environment },
    }),
  );
  const targets = typeof target === 'string' ? {} : { [targetName]: () => asRegistered(target) };
  const known = { ...builtIn, registry: overridden(registry, { name: 'options.target', targets }) };
  const chosen = registeredTarget(targetName, known);
  const named = [...names, ...experiments.map(nameOf)];
  const file = baselineOf(options.baseline, false, process.cwd());
  const { accept = [], baseline } = acceptRules(file?.entries ?? [], file?.coverage);
  const complete = {
    ...options,
    ...(baseline && {
      rules: {
        ...defaultSafetyRules,
        ...options.rules,
        baseline,
        accept: [...(options.rules?.accept ?? []), ...accept],
      },
    }),
    target: chosen.target,
    environment: registry.environment(nameOf(environment ?? chosen.target.environment ?? 'processes')),
    settings: settingsOf(options),
    catalogue: (named.length === 0 && catalogue === undefined && chosen.defaults) || chosen.experiments,
    names: named.length > 0 ? named : (catalogue ?? []).map(nameOf),
    seed: options.seed ?? randomInt(greatestSeed + 1),
    runId: options.runId ?? newRunId(),
    version: options.version ?? version(),
    place: options.place ?? memoryPlace(),
    reporters: [...registry.reporters.all, ...(chosen.own?.reporters ?? []), ...(options.reporters ?? [])],
    metrics: [...registry.metrics.all, ...(chosen.own?.metrics ?? []), ...(options.metrics ?? [])],
  };
  return { complete, catalogues: known, targetName };
}

const nameOf = (part: string | { readonly name: string }): string => (typeof part === 'string' ? part : part.name);

const isSystem = (target: string | Target | System): target is System =>
  typeof target === 'object' && 'target' in target;

/** Any target but the default one counts as a system of the user's own. */
const asRegistered = (target: Target | System): Target | System =>
  isSystem(target) || target.name === defaultTarget ? target : { target };

function pluginOf(value: Plugin): Plugin {
  try {
    return guarded(validPlugin(value));
  } catch (thrown) {
    throw new Misuse('plugins', `${value.name ?? 'options.plugins'}: ${(thrown as Error).message}`);
  }
}
