import {
  corePlugin,
  type Experiment,
  type FaultData,
  faultCatalogue,
  type Plugin,
  type SearchUsage,
  type Service,
} from '@qflow/core';
import { createRandom } from '@qflow/environments';
import type { Victims } from '@qflow/runner';
import { isListed, type Scope } from '@qflow/runner';
import { uniqBy } from 'es-toolkit/array';

/** A fault with its victims. */
export interface Action {
  readonly fault: FaultData;
  readonly nodes: Victims | undefined;
  readonly usage: SearchUsage;
  readonly service: Pick<Service, 'name' | 'tolerance'>;
}

const SAMPLES_PER_GENERATOR = 4;
/** Only the target knows its steps, and the nodes that they suit. */
const stepKinds = ['operator-step', 'failover'];

/** The kinds of the core that state how a search may use them. */
export const coreUsages: ReadonlyMap<string, SearchUsage> = new Map(
  Object.entries(faultCatalogue)
    .flatMap(([kind, entry]) => ('search' in entry ? [[kind, entry.search] as const] : []))
    .sort(([, one], [, other]) => one.place - other.place),
);

/** Every kind of fault that a search knows how to use: built in, of plugins, and of the target's experiments. */
export function usagesOf({ registry, known, target }: Scope): ReadonlyMap<string, SearchUsage> {
  const usages = new Map(coreUsages);
  // Qflow's faults come with the generator of its own experiment, which knows their limits.
  const others = registry.plugins.filter(({ name }) => ![corePlugin.name, 'qflow'].includes(name));
  const used = known.flatMap(({ timeline }) => timeline.map(({ fault }) => fault));
  const samples = [...others.flatMap(generatedBy), ...used.map(({ data }) => data)];
  for (const kind of others.flatMap(({ faults = {} }) => Object.keys(faults))) {
    const seen = samples.filter((data) => data.kind === kind).map(({ kind: _, nodes: __, ...options }) => options);
    const variants = distinct([...seen, ...((registry.faults.get(kind).examples ?? []) as typeof seen)]);
    usages.set(kind, { on: 'node', ...(variants.length > 0 && { variants }) });
  }
  for (const kind of stepKinds) usages.delete(kind);
  const unlisted = distinct(used.map(({ data, nodes }) => ({ ...data, nodes }))).filter(
    (data) => !isListed(data, registry),
  );
  for (const data of [...unlisted, ...(target.operatorSteps ?? [])]) {
    const variants = distinct([...(usages.get(data.kind)?.variants ?? []), data]);
    usages.set(data.kind, { on: 'node', variants });
  }
  // A change of the build would outlast its run.
  if (!registry.faults.has('upgrade')) usages.delete('upgrade');
  return usages;
}

function generatedBy({ name, generators = {} }: Plugin): readonly FaultData[] {
  const random = createRandom(0).stream(name);
  return [...(generators.ofOne ?? []), ...(generators.ofAll ?? [])].flatMap((generate) =>
    Array.from({ length: SAMPLES_PER_GENERATOR }, () => generate(random, [])),
  );
}

const distinct = <Value>(values: readonly Value[]): Value[] => uniqBy(values, (value) => JSON.stringify(value));

/** The ways in which a kind of fault may hit this topology. The run's guards still have to admit each. */
export function actionsOf(kind: string, usage: SearchUsage, services: readonly Service[], base: Experiment): Action[] {
  const allowsOutage =
    base.survivesOutages === true ||
    base.timeline.some(({ fault }) => fault.nodes === 'all' && fault.needs.includes('processes.kill'));
  return (usage.variants ?? [{}]).flatMap((options): Action[] => {
    const fault = { ...options, kind };
    if ('nodes' in options) return [{ fault, usage, nodes: undefined, service: services[0]! }];
    return services
      .filter((service) => reaches(usage, service))
      .flatMap((service) => {
        const victims = services.length > 1 ? amongServices(usage, service) : amongPeers(service);
        const all = allowsOutage && usage.outage && services.length === 1 && service.nodes.length > 1;
        return [...victims, ...(all ? ['all' as const] : [])].map((nodes) => ({ fault, usage, nodes, service }));
      });
  });
}

function reaches({ on }: SearchUsage, { role, protocol, external, hasData, nodes }: Service): boolean {
  const isCalled = role === 'dependency';
  return {
    node: external !== true,
    disk: external !== true && hasData !== false,
    links: isCalled || nodes.length > 1,
    calls: isCalled,
    http: isCalled && protocol === 'http',
  }[on];
}

const amongServices = ({ on }: SearchUsage, { name, nodes }: Service): readonly Victims[] => [
  on === 'calls' || on === 'http' ? [...nodes] : { service: name },
];

const amongPeers = ({ nodes, tolerance }: Service): readonly Victims[] =>
  nodes.length === 1 ? [1] : ['leader', 'follower', 1, ...(tolerance > 1 ? [tolerance] : [])];
