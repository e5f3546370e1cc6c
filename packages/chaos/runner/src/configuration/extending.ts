import type { Checker } from '@qflow/checkers';
import {
  configured,
  defaultStopConditions,
  type Experiment,
  type Fault,
  type FaultData,
  Misuse,
  type Registry,
  type RunConfiguration,
  runConfigurationSchema,
  sizedFor,
  sizeOf,
  type Target,
  unsizedExperiment,
} from '@qflow/core';
import { suggestion } from '../terminal/nearest.ts';
import {
  checksFrom,
  type Placed,
  RECOVERS_WITHIN_MS,
  timelineFrom,
  type WrittenExperiment,
  wordingOf,
  workloadFrom,
} from './experiments.ts';

export interface Scope {
  readonly registry: Registry;
  readonly target: Target;
  /** The experiments that may be extended. */
  readonly known: readonly Experiment[];
}

const WITHOUT_FAULTS_MS = 5_000;
const promisesOfApplications = ['kept', 'becomes', 'once', 'invariant'];
/** Checks of safety that presume the faults of their own experiment. */
const boundToFaults = [
  'finalizes-only-with-quorum',
  'excludes-accused',
  'refuses-without-quorum',
  'ledger-needs-quorum',
  'sheds-in-time',
  'warns-first',
  'without',
];

/** Whether a check has to hold under any faults. Bounds on time, size and progress are meant for one timeline. */
export const isInvariant = ({ name, timing, sizing, category = 'safety' }: Checker): boolean =>
  promisesOfApplications.includes(name) ||
  (!timing && !sizing && ['safety', 'durability'].includes(category) && !boundToFaults.includes(name));

/** The workload and the invariants of another experiment under other faults. @throws Misuse */
export function extending(written: WrittenExperiment, scope: Scope, placed: Placed = (_, make) => make()): Experiment {
  const { name, workload, configuration, allowsExits } = written;
  const { registry, target } = scope;
  const base = placed(['extends'], () => baseOf(written.extends ?? '', scope.known));
  if (configuration !== undefined)
    return placed(['configuration'], () => configured({ ...base, name }, parsed(configuration), registry));

  const timeline = timelineFrom(written, (data) => faultOf(data, scope), placed);
  const added = checksFrom(written, registry, placed);
  const inherited = base.checks.filter((check) => isInvariant(check) && !added.some((one) => one.name === check.name));
  const checks = [...inherited, ...added];
  const answeredBy = checks
    .filter((check) => added.includes(check) || (base.answeredBy?.includes(check.name) ?? true))
    .map((check) => check.name);
  const nodes = Math.min(64, sizeOf(target, written.nodes ?? base.cluster.nodes));
  const tolerances = target.services?.map(({ tolerance }) => tolerance) ?? [target.tolerance(nodes)];
  const hasOutages = base.isOfApplication === true || tolerances.includes(0);
  const beyondTolerance =
    written.beyondTolerance ?? (hasOutages ? { nodes, why: 'requests may fail while a node is away' } : undefined);
  // The workload must not put off a signal whose moment is a log line.
  const { aroundSignal, ...load } = base.workload;
  const waitsForLog = timeline.some(({ onLog }) => onLog !== undefined);
  const definition = {
    name,
    ...wordingOf(written, timeline, checks),
    cluster: { nodes },
    workload:
      workload === undefined
        ? aroundSignal && waitsForLog
          ? load
          : base.workload
        : placed(['workload'], () => workloadFrom(workload, registry)),
    baselineMs: base.baselineMs,
    timeline,
    isPaced: true as const,
    // Faults last as long as the restarts that they need, and every wait has its own bound.
    stopConditions: (base.stopConditions ?? defaultStopConditions).filter(
      (condition) => condition.stop.startsWith('host-') || !defaultStopConditions.includes(condition),
    ),
    recovery: { withinMs: Math.max(base.recovery.withinMs, base.isOfApplication ? 0 : RECOVERS_WITHIN_MS) },
    checks,
    answeredBy:
      answeredBy.length > 0 ? answeredBy : checks.flatMap((check) => (check.reads === undefined ? check.name : [])),
    ...(timeline.length === 0 && { harmMs: WITHOUT_FAULTS_MS }),
    ...(base.isOfApplication && { isOfApplication: base.isOfApplication }),
    ...(base.notPromised && { notPromised: base.notPromised }),
    ...(base.steadyState && { steadyState: base.steadyState }),
    ...((allowsExits ?? base.allowsExits) && { allowsExits: true }),
    ...(beyondTolerance && { beyondTolerance }),
  };
  return placed([], () => sizedFor(target, unsizedExperiment(definition)));
}

function parsed(configuration: object): RunConfiguration {
  const { data, error } = runConfigurationSchema.safeParse(configuration);
  if (data !== undefined) return data;
  throw new Misuse('configuration', `${error.issues[0]?.path.join('.')}: ${error.issues[0]?.message}`);
}

function baseOf(name: string, known: readonly Experiment[]): Experiment {
  const base = known.findLast((one) => one.name === name);
  if (base?.cases !== undefined)
    throw new Misuse(name, `${name} has cases and no timeline; extend an experiment of "app"`);
  if (base !== undefined) return base;
  const names = known.map((one) => one.name);
  const hint = suggestion(name, names) || '; give the --config or --target that it was written for';
  throw new Misuse(name, `this target has no experiment "${name}"${hint}`);
}

/** The name alone does not tell: a module's fault may share it with a built-in one. */
export function isListed(data: FaultData, registry: Registry): boolean {
  try {
    registry.fault(data);
    return true;
  } catch {
    return false;
  }
}

/** A module may use a fault that no plugin lists. Such a fault exists only as its experiment has it. */
function faultOf(data: FaultData, { registry, known }: Scope): Fault {
  if (isListed(data, registry)) return registry.fault(data);
  const faults = known.flatMap(({ timeline }) => timeline.map(({ fault }) => fault));
  const isSame = (fault: Fault): boolean =>
    Object.entries({ ...fault.data, nodes: fault.nodes }).every(
      ([key, value]) => JSON.stringify(value) === JSON.stringify(data[key]),
    );
  return faults.find(isSame) ?? registry.fault(data);
}
