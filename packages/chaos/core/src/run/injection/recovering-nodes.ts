import type { Cluster, ClusterNode, Observation } from '../../cluster/cluster.ts';

/** How long a node may take to find its peers again and to catch up before nobody waits for it: another fault may keep them apart. */
const BACK_WITHIN_MS = 1_500;
/** Where nothing else keeps it away, on a real machine: that may be slow. */
const BACK_UNHINDERED_WITHIN_MS = 6_000;
/** One that is stopped does not answer, and is harmed anyway. */
const OBSERVE_WITHIN_MS = 300;
/** What is final at one node and not yet at another, in a system that is busy and whole. */
const NEAR_HEIGHT = 5;

/**
 * Nodes that were healed, and say that they fail still, or are not linked to all others or not level with them yet. Until
 * they are, they decide nothing with those: whoever is harmed meanwhile is one more than the system is known to survive.
 */
export class Returning {
  readonly #cluster: Pick<Cluster, 'clock' | 'observe' | 'fingerprint'>;
  /** By name, when the harm was gone, in milliseconds. */
  readonly #since = new Map<string, number>();

  constructor(cluster: Pick<Cluster, 'clock' | 'observe' | 'fingerprint'>) {
    this.#cluster = cluster;
  }

  get isAny(): boolean {
    return this.#since.size > 0;
  }

  add(nodes: readonly ClusterNode[]): void {
    for (const { name } of nodes) this.#since.set(name, this.#nowMs());
  }

  /**
   * Names of those that still are.
   * @param down nodes that nobody can be linked to
   * @param isCut whether a fault cuts links
   */
  async names(down: ReadonlySet<string>, isCut = false): Promise<readonly string[]> {
    if (!this.isAny) return [];
    const observations = await this.#cluster.observe(OBSERVE_WITHIN_MS);
    const isUnhindered = down.size === 0 && !isCut && this.#cluster.fingerprint === undefined;
    for (const [name, sinceMs] of this.#since) {
      const isLate = this.#nowMs() - sinceMs > (isUnhindered ? BACK_UNHINDERED_WITHIN_MS : BACK_WITHIN_MS);
      if (isLate || down.has(name) || takesPart(name, observations, down)) this.#since.delete(name);
    }
    return [...this.#since.keys()];
  }

  #nowMs(): number {
    return this.#cluster.clock.nowNs() / 1e6;
  }
}

/** A target that does not tell of its links, or of its height, is taken to have them. */
function takesPart(name: string, observations: readonly Observation[], down: ReadonlySet<string>): boolean {
  const others = observations.filter(({ node, answered }) => answered && node.name !== name && !down.has(node.name));
  const own = observations.find(({ node }) => node.name === name);
  return (
    own?.answered === true &&
    own.condition !== 'failing' &&
    others.every(
      ({ node, height = 0 }) =>
        (own.connected?.includes(node.name) ?? true) && (own.height ?? height) + NEAR_HEIGHT >= height,
    )
  );
}
