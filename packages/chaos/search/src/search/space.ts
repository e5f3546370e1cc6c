import {
  ChaosTestRunner,
  clusterNodesOf,
  type Experiment,
  fittedToRun,
  Misuse,
  Obstacle,
  type SearchUsage,
  sizeOf,
  type Target,
} from '@qflow/core';
import type { RunRequest } from '@qflow/runner';
import { extending, isInvariant, scopeOf, suitesPlugin } from '@qflow/runner';
import { suggestion } from '@qflow/runner/terminal';
import { type Action, actionsOf, coreUsages, usagesOf } from './offer.ts';
import { type Scenario, writtenOf } from './scenario.ts';

/** The scenarios that can be generated from one experiment. */
export interface Space {
  readonly base: Experiment;
  readonly nodes: number;
  /** The names of the nodes that may be Byzantine, and how many of them at most. */
  readonly members: { readonly nodes: readonly string[]; readonly tolerance: number };
  readonly checks: readonly string[];
  /** By kind of fault. Empty where the experiment has its own generator. */
  readonly actions: ReadonlyMap<string, readonly Action[]>;
  /** Why each other kind is left out. */
  readonly leftOut: ReadonlyMap<string, Obstacle>;
  readonly durationsMs: readonly number[];
  /** Why the guards of the run refuse a scenario, or null. */
  refusal(scenario: Scenario): Promise<Obstacle | null>;
}

/** The size of a cluster that has none of its own. */
const USUAL_NODES = 4;
const LONGEST_FAULT_MS = 30_000;
/** These have the usual checks of registers and sets, and no load for one special fault. */
const plainest = ['nodes/acknowledged-writes', 'nodes/leader-failure'];

const scopeFor = (request: RunRequest) => scopeOf({ ...request, experiments: request.known }, request.catalogues);

export const experimentOf = (scenario: Scenario, name: string, request: RunRequest): Experiment =>
  extending(writtenOf(scenario, name), scopeFor(request));

/** One space for each distinct workload and set of checks among the chosen experiments. @throws Misuse if there is none */
export async function spacesOf(request: RunRequest): Promise<readonly Space[]> {
  const { target, wantsAll, onlyFaults, skippedFaults } = request;
  const runner = new ChaosTestRunner({ ...request, runId: 'fitting' });
  const refusal = async (scenario: Scenario): Promise<Obstacle | null> => {
    try {
      return await runner.obstacle(experimentOf(scenario, scenario.base, request));
    } catch (thrown) {
      if (thrown instanceof Misuse) return new Obstacle('other', thrown.message);
      throw thrown;
    }
  };
  const usages = chosenUsages(request);
  const spaces = new Map<string, Space>();
  const obstacles: string[] = [];
  const taken = new Set<string>();
  for (const base of wantsAll ? defaultBases(request) : request.experiments) {
    if (wantsAll && isBuiltIn(base, request) && taken.has(base.workload.name)) continue;
    const { isFixed, nodes: written } = base.cluster;
    const nodes = sizeOf(target, isFixed || !wantsAll ? written : Math.min(written, USUAL_NODES));
    const empty = { base: base.name, seed: 0, nodes, steps: [] };
    const obstacle = base.checks.some(isInvariant)
      ? ((await refusal(empty))?.reason ?? null)
      : 'It has no check of safety or durability.';
    if (obstacle !== null) {
      obstacles.push(`${base.name}: ${obstacle}`);
      continue;
    }
    const hasGenerator = base.isSwarm === true && onlyFaults === null && skippedFaults.length === 0;
    const fit = fittedToRun(experimentOf(empty, base.name, request), request) as Experiment;
    const checks = (hasGenerator ? base : fit).checks.map(({ name }) => name);
    const key = JSON.stringify([
      base.workload.name,
      wantsAll || base.workload.options,
      checks.toSorted(),
      base.allowsExits,
    ]);
    if (spaces.has(key)) continue;
    taken.add(base.workload.name);
    const offer = await offerOf(hasGenerator ? new Map() : usages, base, empty, request, refusal);
    const missing = onlyFaults?.find((kind) => !offer.actions.has(kind));
    if (missing !== undefined)
      throw new Misuse(
        '--faults',
        `--faults ${missing}: ${offer.leftOut.get(missing)?.reason ?? 'it reaches no node here'}`,
      );
    const members = servicesOf(target, nodes)[0]!;
    if (hasGenerator || offer.actions.size > 0)
      spaces.set(key, { base, nodes, members, checks, ...offer, durationsMs: durationsOf(target, fit), refusal });
    else obstacles.unshift(`no fault is left. ${[...offer.leftOut.values()][0]?.reason ?? 'Skip fewer faults.'}`);
  }
  if (spaces.size > 0) return [...spaces.values()];
  throw new Misuse('--target', `no scenario can be generated for ${request.targetName}: ${obstacles[0]}`);
}

/** Holders that outlast their leases break a lock without tokens in every run, whatever the faults. */
const presumesFencing = ({ workload, checks }: Experiment): boolean =>
  workload.name === 'leases' && checks.some(({ name }) => name === 'fencing');

/** The candidates where no experiment is named, the best first. */
function defaultBases(request: RunRequest): readonly Experiment[] {
  const { target } = request;
  const rank = (one: Experiment): number => (plainest.includes(one.name) ? 0 : 1);
  const builtIn = request.experiments
    .filter((one) => isBuiltIn(one, request) && (!presumesFencing(one) || target.promises?.fencing === true))
    .toSorted((one, other) => rank(one) - rank(other));
  // An experiment with its own generator covers the workloads that are special to its system.
  const generating = builtIn.filter(({ isSwarm }) => isSwarm);
  const others = builtIn.filter((one) => generating.length === 0 || rank(one) === 0);
  return [...generating, ...others, ...request.experiments.filter((one) => !isBuiltIn(one, request))];
}

const isBuiltIn = ({ name }: Experiment, { own, catalogues }: RunRequest): boolean =>
  own?.experiments?.some((one) => one.name === name) !== true &&
  [undefined, suitesPlugin.name].includes(catalogues.registry.experiments.pluginOf(name));

function chosenUsages(request: RunRequest): ReadonlyMap<string, SearchUsage> {
  const { onlyFaults, skippedFaults } = request;
  const usages = usagesOf(scopeFor(request));
  const kinds = [...usages.keys()];
  const unknown = [...(onlyFaults ?? []), ...skippedFaults].find((kind) => !usages.has(kind));
  if (unknown !== undefined) {
    const hint = suggestion(unknown, kinds) || `; they have ${kinds.join(', ')}`;
    throw new Misuse('--faults', `generated scenarios have no fault "${unknown}"${hint}`);
  }
  const isUsual = ({ onlyIfNamed, isByzantine }: SearchUsage) =>
    !onlyIfNamed && (!isByzantine || request.target.toleratesByzantine);
  return new Map(
    [...usages].filter(
      ([kind, usage]) => (onlyFaults?.includes(kind) ?? isUsual(usage)) && !skippedFaults.includes(kind),
    ),
  );
}

const servicesOf = (target: Target, size: number) =>
  target.services ?? [
    { name: 'main', nodes: clusterNodesOf(target, size).map(({ name }) => name), tolerance: target.tolerance(size) },
  ];

async function offerOf(
  usages: ReadonlyMap<string, SearchUsage>,
  base: Experiment,
  empty: Scenario,
  request: RunRequest,
  refusal: Space['refusal'],
): Promise<Pick<Space, 'actions' | 'leftOut'>> {
  const { target, onlyFaults } = request;
  const services = servicesOf(target, empty.nodes);
  const whyUnpromised = (scenario: Scenario): string | null => {
    if (onlyFaults !== null) return null;
    const { name, data, traits = [] } = experimentOf(scenario, base.name, request).timeline[0]!.fault;
    if (name === 'skew-clock' && base.workload.name === 'leases') return 'Leases rely on clocks; name it in --faults.';
    const endsNodes = request.known.some(
      ({ allowsExits, timeline }) => allowsExits && timeline.some(({ fault }) => fault.data.kind === data.kind),
    );
    if (endsNodes && !base.allowsExits && !coreUsages.has(data.kind)) return 'It may make a node exit.';
    const trait = traits.find((one) => one === 'loses-data' || one === 'changes-membership');
    return trait === undefined ? null : `It has the trait ${trait}; name it in --faults.`;
  };
  const actions = new Map<string, readonly Action[]>();
  const leftOut = new Map<string, Obstacle>();
  for (const [kind, usage] of usages) {
    for (const action of actionsOf(kind, usage, services, base)) {
      const scenario = { ...empty, steps: [{ ...action, gapMs: 0, forMs: 1_000 }] };
      const why = (await refusal(scenario)) ?? Obstacle.of('other', whyUnpromised(scenario));
      if (why === null) actions.set(kind, [...(actions.get(kind) ?? []), action]);
      else leftOut.set(kind, why);
    }
    if (actions.has(kind)) leftOut.delete(kind);
  }
  return { actions, leftOut };
}

/** The longest outlasts a failover, or the timeout of an application's clients. */
function durationsOf({ promises }: Target, { cluster, isOfApplication, workload }: Experiment): readonly number[] {
  if (cluster.nodes === 1) return [200, 500, 1_500];
  const longMs = isOfApplication ? 1.25 * workload.timeoutMs : (promises?.failoverMs ?? 4_000) + 1_000;
  return [300, 1_500, Math.round(Math.min(longMs, LONGEST_FAULT_MS))];
}
