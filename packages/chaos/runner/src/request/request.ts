import { randomInt } from 'node:crypto';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import type { Changes } from '@qflow/calls';
import {
  type AlertChannel,
  type ChaosTestConfig,
  categoryOfSuite,
  choose,
  type Environment,
  type Experiment,
  Misuse,
  namesBehind,
  type Probe,
  type Production,
  parseDuration,
  resolveSettings,
  type SafetyRules,
  suiteOf,
  type Target,
} from '@qflow/core';
import { pathInRepository } from '@qflow/host';
import type { Mask } from '@qflow/host/secrets';
import { type AcceptEntry, formats, type ReportFormat } from '@qflow/report';
import { applicationOf, type OwnSystem } from '@qflow/systems';
import { pickBy } from 'es-toolkit/object';
import { type Baseline, baselineOf } from '../baseline/read.ts';
import { acceptancesOf, acceptRules, checkNamesOf, withExperiments } from '../configuration/accept.ts';
import { openConfiguration } from '../configuration/document.ts';
import { applicationSuites } from '../configuration/from-init.ts';
import { fromFile, readConfiguration } from '../configuration/read.ts';
import { alertsOf, objectivesOf, probesOf, rulesOf } from '../configuration/safety.ts';
import { type Configuration, settingNames } from '../configuration/schema.ts';
import { platformOf } from '../platforms/built-in.ts';
import type { Catalogues, TargetModule } from '../plugins/catalogues.ts';
import { withPlugins } from '../plugins/configured.ts';
import { productionOf } from '../production/production.ts';
import type { Io } from '../terminal/io.ts';
import { suggestion } from '../terminal/nearest.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { withSelectedCases } from './cases.ts';
import { type ChosenTarget, chosenTarget } from './chosen-target.ts';
import { defaultEnvironmentOf } from './default-environment.ts';
import { withSelectedEndpoints } from './endpoints.ts';
import { experimentInFile, isExperimentFile, withWrittenExperiments } from './experiment-files.ts';
import { type Exploration, explorationOf, runsInSimulation } from './exploration.ts';
import { maskFor } from './mask.ts';
import { configuredFor } from './one-run.ts';
import { greatestSeed } from './seed-range.ts';
import { type Shard, shardOf } from './shard.ts';
import { withSidecarImage } from './sidecar-image.ts';
import { simulationFallbackOf } from './simulation-fallback.ts';
import { watchChanges } from './since.ts';

/** What is to be run, all of it resolved and known to exist. */
export interface RunRequest extends Exploration {
  /** With the plugins of the configuration file. */
  readonly catalogues: Catalogues;
  readonly experiments: readonly Experiment[];
  /** With `--quick`, for an application or a file that lists its experiments: the experiments to choose from. */
  readonly quickCandidates?: readonly Experiment[];
  readonly environment: Environment;
  /** With `--simulation-fallback`: stands in for an environment that gives no verdict on this machine. */
  readonly simulationFallback: Environment | undefined;
  /** Present where the run has chosen `namespaces` by itself: the same request in `processes`. */
  onProcesses?(): Promise<RunRequest>;
  /** The other environments, which may offer what this one does not. */
  readonly elsewhere: readonly Environment[];
  readonly target: Target;
  /** Its name in the catalogue. */
  readonly targetName: string;
  readonly source?: ChosenTarget['source'];
  /** The system with what belongs to it, where others made it; null for Qflow. */
  readonly own: ChosenTarget['own'];
  /** The same request for a revised form of the system that its file describes. */
  withSystem?(system: OwnSystem): Promise<RunRequest>;
  /** The module that exports it, if one does. */
  readonly module: TargetModule | null;
  /** Nobody named experiments: whatever fits is wanted. */
  readonly wantsAll: boolean;
  readonly settings: ChaosTestConfig;
  readonly rules: SafetyRules;
  /** The entries of `accept` and of the baseline file, also those that have expired. `rules` has the others. */
  readonly accept: readonly AcceptEntry[];
  readonly baseline?: Baseline | undefined;
  /** The configuration file, from the root of its repository. */
  readonly config?: string | undefined;
  readonly production: Production | undefined;
  readonly objectives: ReturnType<typeof objectivesOf>;
  /** Every experiment of the target, chosen or not. */
  readonly known: readonly Experiment[];
  readonly alerts: readonly AlertChannel[];
  readonly probes: Readonly<Record<string, Probe>>;
  /** Masks the credentials of the file, the target, the environment and the application's `.env`. */
  readonly mask: Mask;
  /** About the configuration file. */
  readonly warnings: readonly string[];
  readonly seed: number;
  readonly testCommandWords?: readonly string[] | undefined;
  /** The part of all this to run here. Absent: the whole. */
  readonly shard?: Shard | undefined;
  /** Those of `--since`. */
  readonly changes?: Changes | undefined;
  readonly formats: readonly ReportFormat[];
  readonly strict: boolean;
  /** Each experiment ends as soon as a check has failed for good. */
  readonly endsOnFailure: boolean;
  /** Absent: a directory of the run's own under `results/`. */
  readonly out?: string;
  /** In place of `results/`. */
  readonly results?: string;
  /** Whether histories and logs are stored with gzip. Undefined: no flag or file says so. */
  readonly compress?: boolean | undefined;
  readonly keepsData?: boolean;
  /** Absent: a new one. */
  readonly runId?: string;
}

/** Flag over variable over file over default. Starts nothing and makes nothing. @throws Misuse */
export async function resolveRequest(
  names: readonly string[],
  flags: RunFlags,
  io: Pick<Io, 'environment' | 'workingDirectory'>,
  known: Catalogues,
  revised?: OwnSystem,
): Promise<RunRequest> {
  if (flags.quick === true && names.length > 0) {
    throw new Misuse('--quick', '--quick chooses the experiments itself; leave out the flag or the names');
  }
  const warnings: string[] = [];
  const written =
    flags.config === undefined
      ? {}
      : readConfiguration(flags.config, io.workingDirectory, io.environment, (line) => warnings.push(line));
  const file = { ...written, ...(flags.ownTests && { target: flags.ownTests.target }) } as Configuration;
  const out = flags.out ?? file.out;
  if (out === '') throw new Misuse('--out', '--out needs the name of a directory');

  const catalogues = await withPlugins(known, flags.config, io);
  const { registry } = catalogues;
  const system = withSidecarImage(await chosenTarget(flags, file, io, catalogues, revised), flags.sidecarImage);
  const chosenOne = withWrittenExperiments(system, file, catalogues, () =>
    openConfiguration(flags.config!, io.workingDirectory),
  );
  const { target, name: targetName } = chosenOne;
  const prefersSimulation = flags.searchFor !== undefined && (await runsInSimulation(target));
  const namedEnvironment =
    flags.env ?? (prefersSimulation ? 'simulation' : undefined) ?? file.environment ?? target.environment;
  // A search has planned its faults before the trial could change the environment. Twins need namespaces in any case.
  const isSearch = (flags.seeds ?? flags.searchFor) !== undefined;
  const staysInProcesses = isSearch && target.toleratesByzantine !== true;
  const environment =
    namedEnvironment ?? (staysInProcesses ? 'processes' : await defaultEnvironmentOf(target, registry));
  if (environment !== (target.environment ?? environment)) {
    const where = flags.env === undefined ? '"environment"' : '--env';
    throw new Misuse('--env', `this target runs in "${target.environment}", not in "${environment}"; remove ${where}`);
  }
  const settings = settingsOf(flags, io.environment, file);
  const accept = acceptancesOf(file.accept);
  const baseline = baselineOf(baselineFileOf(flags, file), flags.updateBaseline === true, io.workingDirectory);
  const entries = [...accept, ...(baseline?.entries ?? [])];
  const rules = { ...rulesOf(file.safety), ...acceptRules(entries, baseline?.coverage) };
  const production = productionOf(file, flags, io.workingDirectory, { target, settings, rules });
  const seed = flags.seed === undefined ? (file.seed ?? spareSeed(io.environment)) : seedOf(flags.seed);
  const inFiles = new Map(
    names
      .filter(isExperimentFile)
      .map((path) => [path, experimentInFile(path, io.workingDirectory, chosenOne, catalogues)]),
  );
  const withFiles = (others: readonly Experiment[]): readonly Experiment[] => {
    const loaded = [...inFiles.values()];
    return [...others.filter(({ name }) => !loaded.some((one) => one.name === name)), ...loaded];
  };
  const listed = (file.experiments ?? []).map((one) => (typeof one === 'string' ? one : one.name));
  const named =
    names.length > 0 ? [...new Set(names.flatMap((name) => inFiles.get(name)?.name ?? namesBehind(name)))] : listed;
  /** What a flag or an argument says is not from the file. */
  const told = <Value>(setting: keyof Configuration, isSaidElsewhere: boolean, use: () => Value): Value =>
    fromFile(isSaidElsewhere ? undefined : flags.config, io.workingDirectory, [setting], use);
  const isGenerated = flags.draw ?? isSearch;
  const hasWorlds = (environment === 'simulation' || isGenerated) && chosenOne.own === null;
  const { worlds = [] } = catalogues;
  const unreal = hasWorlds ? undefined : worlds.find(({ name }) => named.includes(name));
  if (unreal !== undefined) {
    throw new Misuse(unreal.name, `${unreal.name} runs on Qflow in simulation, or with --seeds; add --env simulation`);
  }
  const isApplication = applicationOf(target)?.isApplication === true;
  const hasQuickSet = flags.quick === true && named.length === 0 && !isApplication;
  const isOnlyRecorded = chosenOne.defaults?.every(({ cases }) => cases?.rewinds);
  const offered = named.filter(
    (name) =>
      !applicationSuites.includes(name) ||
      chosenOne.experiments.some(
        (one) =>
          (one.onlyByFullName ? one.name : suiteOf(one)) === name &&
          ((one.cases === undefined && !isOnlyRecorded) || one.notPromised === undefined),
      ),
  );
  const experiments = hasQuickSet
    ? chosenOne.quickSet
    : told('experiments', names.length > 0, () =>
        chosen(
          withFiles([
            ...(hasWorlds ? worlds : []),
            ...((named.length === 0 && chosenOne.defaults) || chosenOne.experiments),
          ]),
          isApplication && names.length === 0 && offered.length > 0 ? offered : named,
        ),
      );
  for (const [place, entry] of accept.entries()) {
    const all = withFiles([...worlds, ...chosenOne.experiments]);
    fromFile(flags.config, io.workingDirectory, ['accept', place], () => checkNamesOf(entry, all, registry));
  }
  const exploration = explorationOf(flags, { environment, target, seed }, experiments, io.workingDirectory);
  const { seeds, draws, configuration } = exploration;
  const [firstFile] = inFiles.keys();
  if (firstFile !== undefined && (environment === 'simulation' || draws)) {
    const remedy = draws ? 'use "run", with --no-draw beside --seeds' : 'list it under "experiments" of --config';
    throw new Misuse(firstFile, `${firstFile}: a file runs as it is written, and outside simulation; ${remedy}`);
  }
  const endsOnFailure = flags.endOnFailure === true;
  if (endsOnFailure && seeds !== null) {
    throw new Misuse('--end-on-failure', '--end-on-failure ends single runs; leave it out with --seeds');
  }
  if (baseline?.isUpdated && seeds !== null) {
    throw new Misuse('--update-baseline', '--update-baseline is for single runs; leave it out with --seeds');
  }
  const how = configuration ?? (draws ? ('drawn' as const) : ('own' as const));
  const shard = shardOf(flags, file.seed, io);
  const outputs = ['results', out, baseline?.file];
  const changes = await watchChanges(flags, { ...io, target, experiments, outputs, warnings });
  // A range configures each of its runs on its own.
  const configuredOnes = withSelectedCases(
    seeds === null && !exploration.isRealSearch
      ? withSelectedEndpoints(experiments, flags, { ...exploration, target, shard, rules, changes }).map((own) =>
          configuredFor({ configuration: how, settings, seed }, own, target, registry),
        )
      : experiments,
    flags,
  );
  const isUsual = ({ name }: Experiment): number => Number(chosenOne.quickSet.some((one) => one.name === name));
  const usualFirst = configuredOnes.toSorted((one, other) => isUsual(other) - isUsual(one));
  const deployer = told('environment', flags.env !== undefined, () => registry.environment(environment));
  const mask = maskFor(file, target, io.environment, warnings);
  const keepsData = flags.keepData === true;
  // Programs of others run nowhere but on real machines.
  const elsewhere = registry.environments.names.flatMap((name) =>
    name === environment ||
    platformOf(name) !== undefined ||
    target.environment !== undefined ||
    (chosenOne.own !== null && name === 'simulation')
      ? []
      : [registry.environment(name)],
  );
  return {
    ...exploration,
    shard,
    changes,
    catalogues,
    experiments: exploration.budgetMs === null ? configuredOnes : usualFirst,
    ...(flags.quick === true && !hasQuickSet ? { quickCandidates: usualFirst } : {}),
    environment: {
      ...deployer,
      deploy: (wanted) => deployer.deploy({ ...wanted, maskLog: mask.log, dropsData: !keepsData }),
    },
    ...(namedEnvironment === undefined &&
      !isSearch &&
      environment === 'namespaces' && {
        onProcesses: () => resolveRequest(names, { ...flags, env: 'processes', seed: `${seed}` }, io, known, revised),
      }),
    keepsData,
    elsewhere,
    simulationFallback: simulationFallbackOf(flags, {
      isEnvironmentNamed: namedEnvironment !== undefined,
      elsewhere,
      warnings,
    }),
    target,
    targetName,
    source: chosenOne.source,
    own: chosenOne.own,
    ...(typeof (flags.target ?? file.target) === 'object' && {
      withSystem: (one) => resolveRequest(names, { ...flags, seed: `${seed}` }, io, known, one),
    }),
    module: chosenOne.module ?? null,
    wantsAll: named.length === 0,
    settings,
    rules,
    accept: entries.map((entry) => withExperiments(entry, listed, chosenOne.experiments)),
    baseline,
    config: flags.config && pathInRepository(resolve(io.workingDirectory, flags.config), io.workingDirectory),
    production,
    objectives: objectivesOf(file.objectives),
    known: chosenOne.experiments,
    alerts: alertsOf(file.alerts ?? [], flags.config ?? '--config'),
    probes: probesOf(file.probes ?? {}, flags.config ?? '--config'),
    mask,
    warnings,
    seed,
    testCommandWords: flags.ownTests?.command,
    replayFlags: [
      ...inFiles.keys(),
      ...chosenOne.replayFlags,
      ...exploration.replayFlags,
      ...(endsOnFailure ? ['--end-on-failure'] : []),
      ...(flags.baseline === undefined ? [] : ['--baseline', flags.baseline]),
      // Flags say all that a file may say, but for its rules of safety, its accepted failures and its plugins.
      ...(((file.safety ?? file.accept ?? file.baseline) === undefined && catalogues.config === undefined) ||
      chosenOne.replayFlags.includes('--config')
        ? []
        : ['--config', flags.config ?? '']),
    ],
    formats: told('report', flags.report !== undefined, () =>
      formatsOf(flags.report?.split(',') ?? file.report ?? ['html']),
    ),
    compress: flags.compress ?? file.compress,
    strict: flags.strict ?? file.strict ?? false,
    endsOnFailure,
    ...(out === undefined ? {} : { out }),
  };
}

/** The key names it from the directory of the configuration. */
const baselineFileOf = (flags: RunFlags, { baseline }: Configuration): string | undefined =>
  flags.baseline ??
  (baseline === undefined || isAbsolute(baseline) ? baseline : join(dirname(flags.config!), baseline));

function chosen(experiments: readonly Experiment[], names: readonly string[]): readonly Experiment[] {
  const suites = experiments.map(suiteOf);
  const empty = names.find((name) => Object.hasOwn(categoryOfSuite, name) && !suites.includes(name));
  if (empty === undefined) return choose(experiments, names);
  throw new Misuse(empty, `there is no experiment in the suite "${empty}" yet; see qflow-chaos list`);
}

function settingsOf(flags: RunFlags, variables: Io['environment'], file: Configuration): ChaosTestConfig {
  const { failureRate, duration, intensity, blastRadius, safetyChecks, autoRecovery, metricsCollection } = flags;
  const asked = { failureRate, duration, intensity, blastRadius, safetyChecks, autoRecovery, metricsCollection };
  const given = Object.entries(asked).filter(([, value]) => value !== undefined);

  const inFile: Record<string, unknown> = pickBy(file, (_, name) => settingNames.includes(name));
  if (typeof file.duration === 'string') inFile.duration = parseDuration(file.duration, 'ms');

  return resolveSettings({
    flags: Object.fromEntries(given.map(([name, value]) => [name, String(value)])),
    variables,
    file: { path: flags.config ?? '--config', settings: inFile },
  });
}

const spareSeed = ({ QFLOW_CHAOS_SEED }: Readonly<Record<string, string | undefined>>): number =>
  QFLOW_CHAOS_SEED ? seedOf(QFLOW_CHAOS_SEED, 'QFLOW_CHAOS_SEED') : randomInt(greatestSeed + 1);

function seedOf(text: string, source = '--seed'): number {
  const seed = /^\d{1,10}$/.test(text) ? Number(text) : Number.NaN;
  if (seed <= greatestSeed) return seed;
  throw new Misuse(source, `${source} is "${text}"; allowed is a whole number from 0 to ${greatestSeed}`);
}

/** JSON is always written, and last: a directory that has it holds a whole run. */
export function formatsOf(names: readonly string[]): readonly ReportFormat[] {
  const known = formats.map(({ name }) => name);
  for (const name of names) {
    if (known.includes(name)) continue;
    throw new Misuse(
      name,
      `there is no report format "${name}"${suggestion(name, known) || `; known are ${known.join(', ')}`}`,
    );
  }
  const isJson = ({ name }: ReportFormat) => name === 'json';
  return [...formats.filter((format) => !isJson(format) && names.includes(format.name)), ...formats.filter(isJson)];
}
