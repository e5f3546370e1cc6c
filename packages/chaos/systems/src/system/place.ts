import { type ClusterNode, clusterNodesOf, type PrepareRequest, type Target } from '@qflow/core';
import { freePorts, isFree } from './ports.ts';

/** Where a node is to listen and to keep its data, known before anything is started. */
export interface NodePlace {
  readonly index: number;
  /** `n1` for the first, unless `services` name the nodes. */
  readonly name: string;
  readonly service?: string;
  /** The IP address that it has for the others. */
  readonly host: string;
  /** A directory of its own: empty at first, and the same whenever it is started again. */
  readonly data: string;
  /** All nodes of the cluster, in order. */
  readonly nodes: readonly NodePlace[];
  /** A free port of its own: one for clients, and further ones by any name, such as `port('peers')`. */
  port(use?: string): number;
  /** All that it may have, used or not. */
  readonly ports: readonly number[];
  /** `HOST:PORT`. */
  address(use?: string): string;
}

/** How many ports a node may have. */
const PORTS = 4;

/**
 * @param dataOf the directory of node `index`
 * @param ports the port for clients, of a program that always takes the same: for all nodes, or by index
 * @throws Error when that is taken, or would be by the next node
 */
export async function placesFor(
  { size, services, hostOf = () => '127.0.0.1' }: Pick<PrepareRequest, 'size' | 'hostOf'> & Pick<Target, 'services'>,
  dataOf: (index: number) => string,
  ports: number | readonly (number | undefined)[] = [],
): Promise<readonly NodePlace[]> {
  const fixed = typeof ports === 'number' ? Array.from({ length: size }, () => ports) : ports;
  const first = await unclaimedPorts(size * PORTS);
  const places = placesAt(
    clusterNodesOf({ services }, size),
    hostOf,
    dataOf,
    (index, slot) => (slot === 0 ? fixed[index] : undefined) ?? first + index * PORTS + slot,
  );
  for (const port of new Set(fixed)) {
    if (port !== undefined)
      await checkFixed(
        port,
        places.filter(({ index }) => fixed[index] === port),
      );
  }
  return places;
}

/** The ports of the latest deployments. Some may still run, and the port of a node that is down looks free. */
const claimed: number[] = [];
const MOST_CLAIMED = 1_024;

export async function unclaimedPorts(count: number): Promise<number> {
  const first = await freePorts(count);
  if (claimed.some((port) => port >= first && port < first + count)) return unclaimedPorts(count);
  claimed.push(...Array.from({ length: count }, (_, place) => first + place));
  claimed.splice(0, claimed.length - MOST_CLAIMED);
  return first;
}

async function checkFixed(port: number, places: readonly NodePlace[]): Promise<void> {
  if (new Set(places.map(({ host }) => host)).size < places.length) {
    throw new Error(`${places.length} nodes cannot all have port ${port} here; with --env namespaces they can`);
  }
  // Somebody else's server would be taken for the node.
  const local = places.find(({ host }) => host === '127.0.0.1' || host === '::1');
  if (local !== undefined && !(await isFree(port, local.host))) {
    throw new Error(`port ${port} is taken by another program`);
  }
}

/** Stands for places that nobody has chosen yet, for a plan. */
export const examplePlaces = (size: number, services?: Target['services']): readonly NodePlace[] =>
  placesAt(
    clusterNodesOf({ services }, size),
    () => '127.0.0.1',
    (index) => `DATA-OF-n${index + 1}`,
    (index, slot) => 20_000 + index * PORTS + slot,
  );

function placesAt(
  named: readonly ClusterNode[],
  hostOf: (index: number) => string,
  dataOf: (index: number) => string,
  portAt: (index: number, slot: number) => number,
): readonly NodePlace[] {
  // The first is that of the clients, whoever asks first.
  const uses = ['clients'];
  const slotOf = (use: string): number => {
    if (!uses.includes(use)) uses.push(use);
    if (uses.length > PORTS)
      throw new RangeError(`a node has at most ${PORTS} ports, and these are ${uses.join(', ')}`);
    return uses.indexOf(use);
  };
  const nodes: NodePlace[] = [];
  for (const node of named) {
    const { index } = node;
    const host = hostOf(index);
    const port = (use = 'clients'): number => portAt(index, slotOf(use));
    const address = (use?: string): string => `${host.includes(':') ? `[${host}]` : host}:${port(use)}`;
    const ports = Array.from({ length: PORTS }, (_, slot) => portAt(index, slot));
    nodes.push({ ...node, host, data: dataOf(index), nodes, port, ports, address });
  }
  return nodes;
}
