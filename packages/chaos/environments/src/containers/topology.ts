import type { DirectedLink } from '@qflow/core';

/** Where a node is in the network right now. */
export interface Placement {
  /** Changes whenever the node gets a new network namespace, which has none of the old rules. */
  readonly incarnation: string;
  readonly addresses: readonly { readonly network: string; readonly address: string }[];
}

export interface Topology {
  readonly nodes: readonly string[];
  /** Null while the node has no network of its own. */
  locate(node: string): Placement | null;
  /** Addresses that stand for several nodes, such as that of a Kubernetes Service. Responses carry them as their source. */
  virtualAddresses?(): readonly { readonly address: string; readonly nodes: readonly string[] }[];
}

/** The IPv4 address at which the sender reaches the receiver; undefined where they share no network. */
export function addressOn({ locate }: Topology, { from, to }: DirectedLink): string | undefined {
  const networks = locate(from)?.addresses.map(({ network }) => network) ?? [];
  return locate(to)?.addresses.find(({ network, address }) => networks.includes(network) && !address.includes(':'))
    ?.address;
}
