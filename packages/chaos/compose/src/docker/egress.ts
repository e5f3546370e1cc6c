import type { EgressControl, UnnamedAddress } from '@qflow/core';
import type { ContainerLinks, ContainerNetwork } from '@qflow/environments/containers';
import type { Gateway } from './gateway.ts';

const MAX_ADDRESSES = 1_024;
const UNKNOWN = 'a container';

/** The addresses beyond a project: those that its gateway has refused, or else those of the sockets that its sidecars see. */
export class ProjectEgress implements EgressControl {
  gateway: Gateway | undefined;
  readonly #network: ContainerNetwork;
  readonly #links: ContainerLinks;
  readonly #ownNames: readonly string[];
  /** By address, also by a former one. */
  readonly #nodes = new Map<string, string>();
  readonly #counted = new Map<string, number>();
  readonly #found = new Map<string, UnnamedAddress>();

  /** @param ownNames the engine passes the lookup of such a name on while its container is down */
  constructor(network: ContainerNetwork, links: ContainerLinks, ownNames: readonly string[] = []) {
    this.#network = network;
    this.#links = links;
    this.#ownNames = ownNames;
  }

  async unnamed(): Promise<readonly UnnamedAddress[]> {
    this.#locate();
    if (this.gateway) await this.#readRefusals(this.gateway);
    else await Promise.all(this.#network.nodes.map((node) => this.#readSockets(node)));
    return [...this.#found.values()];
  }

  readonly unguarded = async () => [];

  /** A service may have got the address of a job that has ended, so the attempts until now are then put down to no node. */
  async onStarted(hasJobs: boolean): Promise<void> {
    if (this.gateway && hasJobs) await this.#readRefusals(this.gateway);
    this.#locate();
  }

  #locate(): void {
    for (const node of this.#network.nodes)
      for (const { address } of this.#network.locate(node)?.addresses ?? []) this.#nodes.set(address, node);
  }

  async #readRefusals(gateway: Gateway): Promise<void> {
    for (const { from, attempts, ...address } of await gateway.call('refusals')) {
      const key = `${from} ${address.host} ${address.port}`;
      const added = attempts - (this.#counted.get(key) ?? 0);
      if (added <= 0) continue;
      this.#counted.set(key, attempts);
      this.#add({ node: this.#nodes.get(from) ?? UNKNOWN, ...address, attempts: added });
    }
  }

  async #readSockets(node: string): Promise<void> {
    // A node that is down has no sidecar.
    const reading = this.#links.sidecar(node).then((sidecar) => sidecar.call('dialled'));
    for (const address of await reading.catch(() => [])) this.#add({ node, ...address, attempts: 0 });
  }

  #add(address: UnnamedAddress): void {
    const { node, host, port, attempts } = address;
    if (this.#nodes.has(host) || this.#ownNames.includes(host)) return;
    const key = `${node} ${host} ${port}`;
    const known = this.#found.get(key);
    if (known || this.#found.size < MAX_ADDRESSES)
      this.#found.set(key, { ...address, attempts: attempts + (known?.attempts ?? 0) });
  }
}
