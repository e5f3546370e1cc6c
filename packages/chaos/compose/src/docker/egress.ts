import type { ComposeProject, EgressControl, UnnamedAddress } from '@qflow/core';
import type { ContainerLinks, ContainerNetwork } from '@qflow/environments/containers';
import { serialQueue } from '@qflow/host/child';
import type { Gateway } from './gateway.ts';

const MAX_ADDRESSES = 1_024;
const UNKNOWN = 'a container';

type Refusal = NonNullable<ComposeProject['deployment']>['outside'];

/** The addresses beyond a project: those that its gateway has seen, or else those of the sockets that its sidecars see. */
export class ProjectEgress implements EgressControl {
  gateway: Gateway | undefined;
  readonly #network: ContainerNetwork;
  readonly #links: ContainerLinks;
  readonly #refusal: Refusal;
  /** By address, also by a former one. */
  readonly #nodes = new Map<string, string>();
  readonly #counted = new Map<string, number>();
  readonly #found = new Map<string, UnnamedAddress>();
  readonly #restarting = new Set<string>();
  /** The addresses of each node at the end of the first start. */
  #first: ReadonlyMap<string, readonly string[]> = new Map();
  #isOpen = false;
  #exposed: readonly string[] = [];
  readonly #inTurn = serialQueue();

  constructor(network: ContainerNetwork, links: ContainerLinks, refusal: Refusal) {
    this.#network = network;
    this.#links = links;
    this.#refusal = refusal;
  }

  pass(isOn: boolean): Promise<void> {
    this.#isOpen = isOn;
    return this.#apply();
  }

  /** Until it serves again, the node may dial what it has dialled during the first start. */
  async duringRestart(node: string, restart: () => Promise<void>): Promise<void> {
    this.#restarting.add(node);
    // A lost gateway lets nothing pass, and the node must start all the same.
    await this.#apply().catch(() => undefined);
    await restart().finally(() => {
      this.#restarting.delete(node);
      return this.#apply().catch(() => undefined);
    });
  }

  /** Whether a request to this node could make a real call now. */
  isExposed(node: string): boolean {
    return this.#exposed.includes(node);
  }

  async unnamed(): Promise<readonly UnnamedAddress[]> {
    this.#locate();
    if (this.gateway) await this.#readAttempts(this.gateway);
    else await Promise.all(this.#network.nodes.map((node) => this.#readSockets(node)));
    return [...this.#found.values()];
  }

  readonly unguarded = async () => [];

  /** A service may have got the address of a job that has ended, so the attempts until now are then put down to no node. */
  async onStarted(hasJobs: boolean): Promise<void> {
    if (this.gateway && hasJobs) await this.#readAttempts(this.gateway);
    this.#locate();
    this.#first = new Map(this.#network.nodes.map((node) => [node, this.#addressesOf(node)]));
    await this.pass(false);
  }

  #apply(): Promise<void> {
    return this.#inTurn(async () => {
      if (!this.#refusal?.mayPass) return;
      const restarting = [...this.#restarting];
      const first = restarting.flatMap((node) => this.#first.get(node) ?? []);
      const others = this.#network.nodes.flatMap((node) => (this.#restarting.has(node) ? [] : this.#addressesOf(node)));
      const canPass = await this.gateway!.call('pass', this.#isOpen ? 'all' : { first, others });
      this.#exposed = canPass ? restarting : [];
    });
  }

  #addressesOf(node: string): readonly string[] {
    return this.#network.locate(node)?.addresses.map(({ address }) => address) ?? [];
  }

  #locate(): void {
    for (const node of this.#network.nodes)
      for (const address of this.#addressesOf(node)) this.#nodes.set(address, node);
  }

  async #readAttempts(gateway: Gateway): Promise<void> {
    for (const { from, attempts, name, ...address } of await gateway.call('attempts')) {
      const key = `${from} ${address.host} ${address.port}`;
      const added = attempts - (this.#counted.get(key) ?? 0);
      if (added <= 0) continue;
      this.#counted.set(key, attempts);
      this.#add({ node: this.#nodes.get(from) ?? UNKNOWN, ...address, host: name ?? address.host, attempts: added });
    }
  }

  async #readSockets(node: string): Promise<void> {
    // A node that is down has no sidecar.
    const reading = this.#links.sidecar(node).then((sidecar) => sidecar.call('dialled'));
    for (const address of await reading.catch(() => [])) this.#add({ node, ...address, attempts: 0 });
  }

  #add(address: UnnamedAddress): void {
    const { node, host, port, attempts } = address;
    // The engine passes the lookup of an own name on while its container is down.
    if (this.#nodes.has(host) || this.#refusal?.ownNames.includes(host)) return;
    const key = `${node} ${host} ${port}`;
    const known = this.#found.get(key);
    if (known || this.#found.size < MAX_ADDRESSES)
      this.#found.set(key, { ...address, attempts: attempts + (known?.attempts ?? 0) });
  }
}
