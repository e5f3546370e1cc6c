import { dirname, resolve } from 'node:path';
import { withCallSuites } from '@qflow/calls';
import { type Experiment, forTarget, Misuse, type Registry, type Target, withNeedsOf } from '@qflow/core';
import { withoutAdditions } from '@qflow/plugin';
import {
  defaultsOf,
  experimentsOf,
  exportedSystem,
  hostedSystem,
  type OwnSystem,
  WrongSetting,
  withStorageSuite,
} from '@qflow/systems';
import { openConfiguration } from '../configuration/document.ts';
import { hostingKindOf } from '../configuration/hostings.ts';
import { isPreset } from '../configuration/preset.ts';
import type { Configuration } from '../configuration/schema.ts';
import { exportsOf, isModule } from '../module/load.ts';
import type { Catalogues, TargetModule } from '../plugins/catalogues.ts';
import { CALLER } from '../plugins/overridden.ts';
import { suitesPlugin } from '../plugins/suites.ts';
import type { Io } from '../terminal/io.ts';
import { suggestion } from '../terminal/nearest.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { targetFlags } from './replay-command.ts';
import { refuseMissingQflow } from './without-qflow.ts';

/** The system that a run is about, and what it can be asked. */
export interface ChosenTarget {
  readonly target: Target;
  /** As `--target` takes it. */
  readonly name: string;
  readonly experiments: readonly Experiment[];
  /** The experiments of a run that names none. Absent: all. */
  readonly defaults?: readonly Experiment[];
  /** The experiments of `--quick`, unless the target is an application or the file lists its own. */
  readonly quickSet: readonly Experiment[];
  /** Without these, a run would be about another system. */
  readonly replayFlags: readonly string[];
  /** The configuration file, the module or the registered name that describes it. */
  readonly source?: string;
  /** Where others made it: with what belongs to it. Null for Qflow. */
  readonly own: OwnSystem | null;
  /** Where a module exports it. */
  readonly module?: TargetModule;
}

export const defaultTarget = 'qflow';

/** Flag over file over Qflow. @throws Misuse */
export async function chosenTarget(
  flags: Pick<RunFlags, 'target' | 'config' | 'sidecarImage' | 'ownTests'>,
  file: Pick<Configuration, 'target'>,
  { workingDirectory }: Pick<Io, 'workingDirectory'>,
  catalogues: Catalogues,
  revised?: OwnSystem,
): Promise<ChosenTarget> {
  const { targets } = catalogues.registry;
  const said = flags.target ?? file.target ?? defaultTarget;
  const { config = '' } = flags;
  const isInFile = flags.target === undefined && file.target !== undefined;
  // Paths in a file start where it lies.
  const base = isInFile && config !== '' ? dirname(resolve(workingDirectory, config)) : workingDirectory;
  const byFile = flags.ownTests?.flags ?? ['--config', config];
  const placed = (...path: readonly string[]): string => {
    if (config === '') return 'the command after "--"';
    const { placeOf } = openConfiguration(config, workingDirectory);
    return `${placeOf(['target', ...path])}: ${['target', ...path].join('.')}`;
  };
  if (typeof said !== 'string') {
    const system = isPreset(said)
      ? presetSystem(said, catalogues.registry, placed)
      : (revised ?? (await described(said, base, placed, flags.sidecarImage)));
    return { ...own(said.name, system, byFile, catalogues), source: config || 'your tests' };
  }

  if (targets.has(said)) return registeredTarget(said, catalogues);
  if (isModule(said)) {
    const where = isInFile ? `${placed()}: ${said}` : `--target ${said}`;
    const chosen = own(said, await exportedBy(said, base, where), isInFile ? byFile : targetFlags(said), catalogues);
    return { ...chosen, source: isInFile ? config : said, module: { name: said, path: resolve(base, said) } };
  }
  if (/\.(ya?ml|json)$/.test(said)) {
    throw new Misuse(said, `--target ${said}: that file says what the system is, and more; take --config ${said}`);
  }
  const known = targets.names;
  const others = `; known are ${known.join(', ')}, and "qflow-chaos init" describes a system of your own (docs/testing/getting-started.md)`;
  throw new Misuse(said, `there is no target "${said}"${suggestion(said, known) || others}`);
}

/** A target of a plugin. A bare target gets no further experiments for systems of the user's own. @throws Misuse */
export function registeredTarget(name: string, catalogues: Catalogues): ChosenTarget {
  if (name === defaultTarget) refuseMissingQflow();
  const { registry, quickSet } = catalogues;
  const made = registry.target(name);
  const replayFlags = targetFlags(name);
  if ('target' in made) return { ...own(name, made, replayFlags, catalogues), source: name };
  const experiments = registry.experiments.all.map((one) => forTarget(made, one));
  return {
    target: made,
    name,
    experiments: withStorageSuite(experiments, made).map((one) => withNeedsOf(made, one)),
    quickSet: quickSet.map((one) => forTarget(made, withoutAdditions(one))),
    replayFlags,
    own: null,
  };
}

function presetSystem(
  { preset, ...options }: { readonly preset: string },
  registry: Registry,
  placed: (...path: readonly string[]) => string,
): OwnSystem {
  const known = registry.targets.names.filter((name) => name !== defaultTarget);
  if (!known.includes(preset)) {
    const hint = suggestion(preset, known) || `; known are ${known.join(', ')}, and "plugins" adds more`;
    throw new Misuse('--config', `${placed('preset')}: there is no preset "${preset}"${hint}`);
  }
  try {
    const made = registry.target(preset, options);
    return 'target' in made ? made : { target: made };
  } catch (thrown) {
    throw new Misuse('--config', `${placed()}: ${(thrown as Error).message}`);
  }
}

async function described(
  said: object,
  base: string,
  placed: (...path: readonly string[]) => string,
  sidecarImage: string | undefined,
): Promise<OwnSystem> {
  const kind = hostingKindOf(said, sidecarImage);
  try {
    const description = kind.schema.parse(said);
    const system = hostedSystem(description, await kind.host(description, base));
    const startKey = ['start', 'tests'].find((key) => key in said) ?? kind.key;
    const { program } = system;
    return program === undefined ? system : { ...system, program: { saidIn: placed(startKey), ...program } };
  } catch (thrown) {
    const { path, problem } =
      thrown instanceof WrongSetting ? thrown : { path: [kind.key], problem: (thrown as Error).message };
    throw new Misuse('--config', `${placed(...path)}: ${problem}`);
  }
}

async function exportedBy(file: string, base: string, where: string): Promise<OwnSystem> {
  try {
    return await exportedSystem(await exportsOf(resolve(base, file)));
  } catch (thrown) {
    throw new Misuse(where, `${where}: ${(thrown as Error).message}`);
  }
}

function own(
  name: unknown,
  system: OwnSystem,
  replayFlags: readonly string[],
  { registry, quickSet }: Catalogues,
): ChosenTarget {
  const { target } = system;
  const experiments = withCallSuites(experimentsOf(system, registry.experiments.all), target);
  refuseRepeated(experiments, registry, target);
  const { all: defaults } = defaultsOf(target, experiments);
  const quick = [...quickSet.map((one) => one.name), 'nodes/acknowledged-writes'];
  const usual = experiments.filter((one) => quick.includes(one.name));
  const isServed = (one: Experiment) => target.workloads.includes(one.workload.name) && one.onlyIfNamed !== true;
  // A queue, for one, serves none of the usual ones.
  const others = usual.some(({ workload }) => target.workloads.includes(workload.name))
    ? []
    : experiments.filter(isServed).slice(0, 2);
  return {
    target,
    name: typeof name === 'string' ? name : target.name,
    experiments,
    defaults,
    quickSet: others.length > 0 ? others : usual,
    replayFlags,
    own: system,
  };
}

/** A target brings experiments that the registry does not hold. Only a caller of the library may repeat a name. @throws Misuse */
function refuseRepeated(experiments: readonly Experiment[], registry: Registry, target: Target): void {
  const names = experiments.map(({ name }) => name);
  for (const name of names.filter((one, index) => names.indexOf(one) !== index)) {
    const plugin = registry.experiments.pluginOf(name);
    if (plugin === CALLER) continue;
    if (plugin === undefined || plugin === suitesPlugin.name) {
      throw new Misuse(name, `target "${target.name}" repeats the experiment "${name}"; rename it`);
    }
    throw new Misuse(
      plugin,
      `plugin "${plugin}" repeats the experiment "${name}" of target "${target.name}"; rename it`,
    );
  }
}
