import {
  Behaviour,
  type ChaosTestConfig,
  ChaosTestSuite,
  categoriesOf,
  configured,
  draw,
  type Experiment,
  type ExperimentResult,
  type FailureKind,
  failedChecks,
  failsAlike,
  failureOf,
  hasRounds,
  Misuse,
  memoryPlace,
  plainConfiguration,
  type Registry,
  type RunConfiguration,
  type RunFile,
  type RunPlace,
  runFileFormat,
  runFileVersion,
  type SafetyRules,
  type Tally,
  type Target,
} from '@qflow/core';
import { createRandom } from '@qflow/environments';
import type { Catalogues } from '../plugins/catalogues.ts';
import type { Program } from './build.ts';
import { registeredTarget } from './chosen-target.ts';
import { otherBuild } from './other-build.ts';

/** One run of one experiment in simulation: plain data, so that it can be sent to another thread. */
export interface RunOrder {
  readonly program: Program;
  readonly experiment: string;
  /** Name in the catalogue of targets. */
  readonly target: string;
  /** Module of another build whose engine is taken instead. */
  readonly build?: string;
  readonly seed: number;
  readonly settings: ChaosTestConfig;
  readonly rules: SafetyRules;
  /** `own`: as the experiment is written; `drawn`: drawn from the seed; or given. */
  readonly configuration: 'own' | 'drawn' | RunConfiguration;
  /** A long `duration` stretches the experiment's own timeline, as it did when the run was stored. */
  readonly isStretched?: boolean;
  /** The report tells what the run came through: by its events, or by the system's code as well. */
  readonly watched?: 'events' | 'code';
  /** Whether the run fails in this way is told beside what came of it. */
  readonly alike?: FailureKind;
}

/** What came of it: plain data too. */
export interface RunReport {
  readonly file: RunFile;
  readonly failure: FailureKind | null;
  /** See `cause` of a result. */
  readonly cause?: string | undefined;
  readonly failsAlike: boolean;
  readonly checks: readonly Pick<ExperimentResult['checks'][number], 'name' | 'verdict'>[];
  /** The share of operations that were served; null where nobody knows. */
  readonly availability: number | null;
  readonly faults: ExperimentResult['faults'];
  readonly marks: readonly string[];
  /** What it came through, of a run that is watched. */
  readonly features: readonly string[];
  readonly tally?: Tally | undefined;
  /** How often each block of the system's code ran. Only a thread of its own can tell. */
  readonly code?: ReadonlyMap<string, number>;
  readonly hasResidue: boolean;
  /** It came to no end, and has shown nothing. */
  readonly isLost?: true;
  readonly virtualMs: number;
}

/** @throws Misuse when experiment, target or configuration cannot be had */
export async function oneRun(order: RunOrder, catalogues: Catalogues, signal?: AbortSignal): Promise<RunReport> {
  const { program, seed, settings, rules, alike } = order;
  const { registry } = catalogues;
  const { experiment: own, target: named } = partsOf(order, catalogues);
  const target = order.build === undefined ? named : await otherBuild(order.build);
  const environment = registry.environment('simulation');
  const experiment = configuredFor(order, own, target, catalogues.registry);
  const behaviour = order.watched === undefined ? null : new Behaviour();

  const suite = new ChaosTestSuite({
    catalogue: [experiment],
    names: [],
    environment,
    target,
    settings,
    rules,
    seed,
    runId: `seed-${seed}`,
    version: program.version,
    place: behaviour === null ? memoryPlace() : watchedPlace(behaviour),
    reporters: [],
    ...(signal === undefined ? {} : { signal }),
  });
  const result = categoriesOf(await suite.run()).flatMap(({ details }) => details)[0]!;
  return {
    file: fileOf(order, experiment, target, result),
    failure: failureOf(result),
    cause: result.cause,
    failsAlike: alike !== undefined && failsAlike(alike, result),
    checks: result.checks.map(({ name, verdict }) => ({ name, verdict })),
    availability: result.metrics.availability?.value ?? null,
    faults: result.faults,
    marks: result.marks ?? [],
    features: behaviour?.features() ?? [],
    tally: behaviour?.tally(),
    hasResidue: result.residue.length > 0,
    virtualMs: result.durationMs,
  };
}

/** A place in memory that has a behaviour follow the history. */
function watchedPlace(behaviour: Behaviour): RunPlace {
  const place = memoryPlace();
  return {
    ...place,
    open: async (experiment) => ({
      ...(await place.open(experiment)),
      historyEvent: (event) => behaviour.note(event),
    }),
  };
}

/** The experiment as an order wants it. @throws Misuse when it cannot be had so */
export function configuredFor(
  {
    configuration,
    isStretched = false,
    settings,
    seed,
  }: Pick<RunOrder, 'isStretched' | 'configuration' | 'settings' | 'seed'>,
  experiment: Experiment,
  target: Pick<Target, 'tolerance'>,
  registry: Registry,
): Experiment {
  if (configuration === 'own') {
    return isStretched && hasRounds(experiment, settings)
      ? configured(experiment, plainConfiguration(experiment), registry)
      : experiment;
  }
  if (configuration !== 'drawn') return configured(experiment, configuration, registry);
  return configured(experiment, draw({ experiment, target, registry, settings, random: createRandom(seed) }), registry);
}

/** All that decides a run, and what came of it. */
export function fileOf(
  { program, settings, rules, seed, target: targetName }: Omit<RunOrder, 'experiment' | 'configuration'>,
  experiment: Experiment,
  target: Pick<Target, 'version'>,
  result: Pick<ExperimentResult, 'faults' | 'verdict' | 'reason' | 'checks' | 'fingerprint'>,
): RunFile {
  const { verdict, reason, fingerprint } = result;
  return {
    format: runFileFormat,
    formatVersion: runFileVersion,
    program: { ...program },
    experiment: experiment.name,
    environment: 'simulation',
    target: { name: targetName, version: target.version },
    seed,
    settings: { ...settings },
    rules,
    configuration: experiment.configuration ?? null,
    ...(hasRounds(experiment, settings) ? { hasRounds: true } : {}),
    timeline: result.faults.map(({ fault, description, nodes, asked, injectedAtMs, healedAtMs }) => {
      return { fault, description, nodes, asked, injectedAtMs, healedAtMs };
    }),
    outcome: { verdict, reason, fingerprint, failedChecks: [...failedChecks(result)] },
  };
}

/** The experiment and the target that an order names. @throws Misuse */
export function partsOf(order: Pick<RunOrder, 'experiment' | 'target'>, catalogues: Catalogues) {
  const { registry, worlds = [] } = catalogues;
  if (!registry.targets.has(order.target)) throw unknown('target', order.target);
  const { target, experiments } = registeredTarget(order.target, catalogues);
  const experiment = [...experiments, ...worlds].find(({ name }) => name === order.experiment);
  if (experiment === undefined) throw unknown('experiment', order.experiment);
  return { experiment, target };
}

const unknown = (noun: string, name: string): Misuse =>
  new Misuse(
    name,
    `there is no ${noun} "${name}" here; if a plugin has it, add --config with the file that names the plugin`,
  );
