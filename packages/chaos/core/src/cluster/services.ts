import type { DecodedProtocol } from './calls.ts';
import { CLIENTS } from './controls.ts';
import type { ClusterNode } from './node.ts';
import { type NodeSelection, serviceNamedBy } from './selection.ts';

/** Nodes that do the same job, such as the replicas of a database. */
export interface Service {
  readonly name: string;
  /** The names of its nodes: lower-case letters, digits and hyphens. */
  readonly nodes: readonly string[];
  /** How many of them may be faulty at once. */
  readonly tolerance: number;
  /** Clients send requests to a `server` alone. Other services call a `dependency`; nothing calls a `worker`. Default: `server`. */
  readonly role?: 'server' | 'dependency' | 'worker';
  /** A dependency that is the application itself, behind a reverse proxy. */
  readonly isBackend?: true;
  /** No request needs it, as with a dashboard. Its experiments come last. */
  readonly isTool?: true;
  /** The names of the services that it may call. */
  readonly calls?: readonly string[];
  /** The protocol that its callers speak, where the description tells. */
  readonly protocol?: DecodedProtocol;
  /** A port on loopback that its callers have built in. It leads over their links, and the service listens elsewhere. */
  readonly fixedPort?: number;
  /** A limit of faulty nodes that its operators have set. No experiment may exceed it. */
  readonly budget?: { readonly name: string; readonly nodes: number };
  /** It runs without the framework, so only its links can fail. */
  readonly external?: true;
  /** An external service that the tool itself plays, so that its calls may be repeated. */
  readonly isStandIn?: true;
  /** False where it is given no `{data}`, so that no disk fault can reach it. */
  readonly hasData?: boolean;
  /** A restart loses its stored files, so production runs never end its nodes. */
  readonly volatile?: true;
  /** A folder that it keeps in memory, other than scratch folders. */
  readonly tmpfs?: string;
}

interface HasServices {
  readonly services?: readonly Service[] | undefined;
}

export interface Topology extends HasServices {
  readonly nodes: readonly ClusterNode[];
  readonly tolerance: number;
}

/** The nodes of a target: those of its services in their order, or else `size` numbered ones. */
export function clusterNodesOf({ services }: HasServices, size: number): readonly ClusterNode[] {
  if (services === undefined) return Array.from({ length: size }, (_, index) => ({ name: `n${index + 1}`, index }));
  return services
    .flatMap(({ name: service, nodes }) => nodes.map((name) => ({ name, service })))
    .map(({ name, service }, index) => ({ name, service, index }));
}

/** A cluster that lists no services is a single one. */
export const servicesOf = ({ services, nodes, tolerance }: Topology): readonly Service[] =>
  services ?? [{ name: 'main', nodes: nodes.map(({ name }) => name), tolerance }];

/** The nodes that clients send requests to. */
export function serversOf({
  nodes,
  services = [],
  byzantine,
}: Pick<Topology, 'nodes' | 'services'> & Marked): readonly ClusterNode[] {
  const roleOf = ({ service }: ClusterNode) => services.find(({ name }) => name === service)?.role ?? 'server';
  return nodes.filter((node) => roleOf(node) === 'server' && !byzantine?.has(node.name));
}

/** A cluster, as far as it knows of Byzantine nodes. */
type Marked = { readonly byzantine?: ReadonlySet<string> | undefined };

/** The observations that can be trusted. */
export const ofHonestNodes = <Seen extends { readonly node: ClusterNode }>(
  { byzantine }: Marked,
  observations: readonly Seen[],
): readonly Seen[] => observations.filter(({ node }) => !byzantine?.has(node.name));

/** The nodes and tolerance of one service; of the first where none is named. @throws RangeError for an unknown name */
export function serviceIn(topology: Topology, name: string | undefined): Topology {
  const services = servicesOf(topology);
  const service = services.find((one) => name === undefined || one.name === name);
  if (service === undefined) {
    throw new RangeError(`there is no service "${name}" among ${services.map((one) => one.name).join(', ')}`);
  }
  return { nodes: topology.nodes.filter((node) => service.nodes.includes(node.name)), tolerance: service.tolerance };
}

/** The services in which a selection may pick nodes. */
export function reachedBy(selection: NodeSelection, services: readonly Service[]): readonly Service[] {
  if (selection === 'all') return services;
  if (selection === 'leader' || 'role' in selection) {
    return services.filter(({ name }) => name === (serviceNamedBy(selection) ?? services[0]?.name));
  }
  if (!('names' in selection)) return services;
  return services.filter(({ nodes }) => nodes.some((name) => selection.names.includes(name)));
}

/** The first mistake in a list of services, or null. Names end up in file names and firewall rules. */
export function mistakeInServices(services: readonly Service[]): string | null {
  if (services.length === 0) return 'the list is empty';
  for (const names of [services.map(({ name }) => name), services.flatMap(({ nodes }) => nodes)]) {
    const invalid = names.find((name) => !/^[a-z][a-z0-9-]{0,31}$/.test(name));
    if (invalid !== undefined)
      return `"${invalid}" must be up to 32 lower-case letters, digits and hyphens, a letter first`;
    const free = new Set(names);
    const taken = names.find((name) => name === CLIENTS || !free.delete(name));
    if (taken !== undefined) return `the name "${taken}" is taken`;
  }
  const wrong = services.find(({ nodes, tolerance }) => {
    return nodes.length === 0 || !Number.isInteger(tolerance) || tolerance < 0 || tolerance > nodes.length;
  });
  return wrong === undefined ? null : `"${wrong.name}" needs a node, and a tolerance from 0 to its number of nodes`;
}
