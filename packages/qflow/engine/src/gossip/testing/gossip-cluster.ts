import type { Network, Ports } from '@qflow/ports';
import type { WorldSettings } from '@qflow/simulation';
import { defaultLimits, defaultTiming, type EngineConfiguration } from '../../configuration.ts';
import { TracedCluster } from '../../testing/traced-cluster.ts';

/** What such a cluster needs of its nodes. */
interface Gossiping {
  /** Null where a node does not know that all it is linked to have the same. */
  readonly view: { settled(): string | null };
  start(): void;
  stop(): void;
}

export interface GossipClusterSettings extends Partial<WorldSettings> {
  /** Puts something between a node and the network. */
  readonly wrap?: (network: Network, self: number) => Network;
}

type Create<Driver> = (parts: {
  readonly ports: Ports;
  readonly network: Network;
  readonly configuration: EngineConfiguration;
}) => Driver;

/** One part of the engine alone on every node of a world: no consensus, no flows. */
export class GossipCluster<Driver extends Gossiping> extends TracedCluster {
  readonly #nodes: Driver[] = [];
  readonly #wrap: NonNullable<GossipClusterSettings['wrap']>;
  readonly #create: Create<Driver>;

  constructor(
    { seed = 1, nodes = 4, wrap = (network) => network, ...of }: GossipClusterSettings,
    create: Create<Driver>,
  ) {
    super({ transport: { silenceDetectedMs: 300 }, ...of, seed, nodes });
    this.#wrap = wrap;
    this.#create = create;
    for (let self = 0; self < nodes; self += 1) {
      this.#run(self, this.world.node(self));
    }
    this.wait(50);
  }

  node(index: number): Driver {
    return this.#nodes[index] as Driver;
  }

  /** Whether all living nodes have the same, and know it. */
  get isConverged(): boolean {
    const alive = this.#nodes.filter((_, index) => this.world.isAlive(index));
    const settled = new Set(alive.map(({ view }) => view.settled()));
    return settled.size === 1 && !settled.has(null);
  }

  converge(withinMs = 20_000): void {
    this.wait(withinMs, () => this.isConverged);
    if (!this.isConverged) {
      throw new Error(`not the same everywhere after ${withinMs} ms`);
    }
  }

  /** Cuts these off from the others. */
  part(aside: readonly number[]): void {
    this.#between(aside, (one, other) => this.world.network.cut(one, other));
  }

  heal(aside: readonly number[]): void {
    this.#between(aside, (one, other) => this.world.network.heal(one, other));
  }

  restart(index: number): void {
    this.#run(index, this.world.restart(index));
  }

  #between(aside: readonly number[], act: (one: number, other: number) => void): void {
    for (const one of aside) {
      for (let other = 0; other < this.world.size; other += 1) {
        if (!aside.includes(other)) {
          act(one, other);
          act(other, one);
        }
      }
    }
  }

  #run(self: number, ports: Ports): void {
    const node = this.#create({
      ports,
      network: this.#wrap(ports.network, self),
      configuration: {
        cluster: 'gossip',
        epoch: 1,
        validators: this.world.size,
        self,
        timing: defaultTiming,
        limits: defaultLimits,
      },
    });
    this.#nodes[self] = node;
    node.start();
  }
}
