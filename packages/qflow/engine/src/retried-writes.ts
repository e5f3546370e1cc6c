import { type Clock, type Network, type NodeIndex, StorageFailed, type Timer } from '@qflow/ports';
import type { ConsensusRules } from './rules.ts';

/** How often a disk that refuses is asked again. */
export const askAgainMs = 200;

export interface RetriedWritesParts {
  readonly clock: Clock;
  readonly whenDiskRefuses: ConsensusRules['whenDiskRefuses'];
  /** The disk refuses: from here on the owner takes nothing in. */
  onRefused(failure: StorageFailed): void;
  /** The disk has taken everything; what depends on it is done next. */
  onTaken(): void;
}

/**
 * Writes that have to be done before anything else is. A disk that refuses them may have room again later, and nothing was
 * promised yet: so they are tried again until it takes them. Meanwhile their owner takes nothing in.
 */
export class RetriedWrites {
  readonly #parts: RetriedWritesParts;
  #waiting: Timer | null = null;

  constructor(parts: RetriedWritesParts) {
    this.#parts = parts;
  }

  get areRefused(): boolean {
    return this.#waiting !== null;
  }

  /**
   * Makes them in their order, then does what depends on them: now, or once the disk takes them.
   * @param writes each may be made again from its beginning when it was refused in its middle
   */
  make(writes: readonly (() => void)[], then: () => void): void {
    const refused = this.#firstRefused(writes);
    if (refused === null) {
      then();
      return;
    }
    this.#parts.onRefused(refused.failure);
    this.#later(writes.slice(refused.place), then);
  }

  stop(): void {
    this.#waiting?.cancel();
    this.#waiting = null;
  }

  #later(writes: readonly (() => void)[], then: () => void): void {
    this.#waiting = this.#parts.clock.after(askAgainMs, () => {
      const refused = this.#firstRefused(writes);
      if (refused !== null) {
        this.#later(writes.slice(refused.place), then);
        return;
      }
      this.#waiting = null;
      this.#parts.onTaken();
      then();
    });
  }

  /** Makes them up to the first that the disk refuses; null when it takes all. */
  #firstRefused(writes: readonly (() => void)[]): { readonly place: number; readonly failure: StorageFailed } | null {
    for (const [place, write] of writes.entries()) {
      try {
        write();
      } catch (thrown) {
        if (!(thrown instanceof StorageFailed) || this.#parts.whenDiskRefuses === 'ends') {
          throw thrown;
        }
        if (this.#parts.whenDiskRefuses === 'waits') {
          return { place, failure: thrown };
        }
      }
    }
    return null;
  }
}

/** Links that came or went while nobody listened, as what happened to them. */
export function missedLinks(
  known: ReadonlySet<NodeIndex>,
  network: Pick<Network, 'connected'>,
): readonly { readonly type: 'connected' | 'disconnected'; readonly peer: NodeIndex }[] {
  const linked = new Set(network.connected());
  const gone = [...known].filter((peer) => !linked.has(peer));
  const come = [...linked].filter((peer) => !known.has(peer));
  const byIndex = (one: NodeIndex, other: NodeIndex): number => one - other;
  return [
    ...gone.sort(byIndex).map((peer) => ({ type: 'disconnected' as const, peer })),
    ...come.sort(byIndex).map((peer) => ({ type: 'connected' as const, peer })),
  ];
}

/** Makes a write that is not tried again. Gives the disk's refusal, or null. Other errors pass. */
export function refusalOfWrite(write: () => void): StorageFailed | null {
  try {
    write();
    return null;
  } catch (thrown) {
    if (thrown instanceof StorageFailed) {
      return thrown;
    }
    throw thrown;
  }
}
