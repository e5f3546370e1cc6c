import type { FormationKeys } from './schema.ts';

type Occasion = keyof NonNullable<FormationKeys['extraArguments']>;

/**
 * Follows the starts and exits of a cluster's nodes, and tells the occasion of each start.
 *
 * After a total outage, systems such as Galera need one node to form the cluster anew: the one that stopped last, since it has the latest state.
 */
export class Occasions {
  readonly #started = new Set<number>();
  readonly #running = new Set<number>();
  readonly #wiped = new Set<number>();
  #lastToStop: number | undefined;

  isWiped(node: number): boolean {
    return this.#wiped.has(node);
  }

  onWipe(node: number): void {
    this.#wiped.add(node);
  }

  onExit(node: number): void {
    this.#running.delete(node);
    if (this.#running.size === 0) this.#lastToStop = node;
  }

  /** The occasions of this start, the most specific first. */
  onStart(node: number): readonly Occasion[] {
    const isFirst = !this.#started.has(node);
    const isWiped = this.#wiped.delete(node);
    const endsOutage = this.#lastToStop === node;
    if (endsOutage) this.#lastToStop = undefined;
    this.#started.add(node);
    this.#running.add(node);
    if (isFirst) return [node === 0 ? 'bootstrap' : 'join'];
    if (isWiped) return ['newDisk', 'join'];
    return endsOutage ? ['afterOutage', 'restart'] : ['restart'];
  }
}
