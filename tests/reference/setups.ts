import { capabilities, clusterNodesOf, type Environment, type Experiment, type Target } from '@qflow/core';
import { experimentsOf, hostedSystem } from '@qflow/systems';
import { hostingKindOf } from '../../packages/chaos/runner/src/configuration/hostings.ts';
import { catalogues } from '../../packages/chaos/runner/src/plugins/catalogues.ts';
import { registeredTarget } from '../../packages/chaos/runner/src/request/chosen-target.ts';

/** One kind of target in one environment. */
export interface Setup {
  readonly kind: string;
  readonly environment: Environment;
  readonly target: Target;
  readonly experiments: readonly Experiment[];
}

const builtIn = catalogues();
export const { registry } = builtIn;

const descriptions = {
  application: {
    start: 'node web.js {port} {db} {api}',
    services: { db: 'postgres', api: { start: 'node api.js {port}' } },
    write: 'POST /notes {"text": {value}}',
    read: 'GET /notes/{write.id}',
  },
  'HTTP store': {
    nodes: 3,
    start: 'node store.js {port} {data} {peers}',
    write: 'PUT /{key} {value}',
    read: 'GET /{key}',
    leader: 'GET /leader',
  },
};

/** The environment on a machine that lacks nothing, so that the pages are the same everywhere. */
function complete(name: string): Environment {
  const { lacks = {}, spare, ...environment } = registry.environment(name);
  return { ...environment, offers: [...environment.offers, ...Object.keys(lacks)], unfit: async () => null };
}

/** The real hostings of containers need an engine. As in them, the environment alone limits the faults. */
function inContainers({ services, size = 1, tolerance }: Pick<Target, 'services' | 'size' | 'tolerance'>) {
  const nodes = clusterNodesOf({ services }, size).map(({ name }) => name);
  return {
    services: services ?? [{ name: 'server', nodes, tolerance: tolerance(size) }],
    offers: capabilities.filter((name) => name !== 'resources.processor').concat(complete('kubernetes').offers),
    size,
    tolerance,
    prepare: async () => ({}),
  };
}

async function described(kind: string, written: object): Promise<readonly Setup[]> {
  const { schema, host } = hostingKindOf(written);
  const description = schema.parse(written);
  const local = await host(description, '.');
  const contained = (environment: string) => ({ ...local, target: { ...inContainers(local.target), environment } });
  const hostings = {
    processes: local,
    namespaces: local,
    docker: contained('docker'),
    kubernetes: contained('kubernetes'),
  };
  return Object.entries(hostings).map(([name, hosting]) => {
    const system = hostedSystem(description, hosting);
    const experiments = experimentsOf(system, registry.experiments.all);
    return { kind, environment: complete(name), target: system.target, experiments };
  });
}

function preset(kind: string): readonly Setup[] {
  const { target, experiments, own } = registeredTarget(kind, builtIn);
  const names = ['processes', 'namespaces', ...(own === null ? ['simulation'] : [])];
  return names.map((name) => ({ kind, environment: complete(name), target, experiments }));
}

export const setups: readonly Setup[] = [
  ...(await Promise.all(Object.entries(descriptions).map(([kind, written]) => described(kind, written)))).flat(),
  ...[...registry.targets.names.filter((name) => name !== 'qflow'), 'qflow'].flatMap(preset),
];
