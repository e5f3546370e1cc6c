import type { Sharing } from '@qflow/ports';
import { sameBytes } from '../codec/bytes.ts';
import type { Position } from './application.ts';
import type { Applied } from './chain.ts';

/** The last block that was executed on top of a state, and what came of it. */
export interface Outcome<State> {
  readonly position: Position;
  readonly requests: readonly Uint8Array[];
  readonly applied: Applied<State>;
}

/** Blocks by which a node may be behind the others and still find what they executed. */
export const keptOutcomes = 64;

/**
 * Executions that nodes of one process share, by the very state that they began from: a node that came to its state by itself,
 * such as from its disk, shares nothing with the others from there on. Only the last ones are kept: each holds the state that the
 * next one began from, so that the first of them would keep all alive.
 */
export class Outcomes<State> {
  /** What all begin from. */
  genesis: Applied<State> | null = null;
  readonly #on = new Map<Applied<State>, Outcome<State>>();

  get size(): number {
    return this.#on.size;
  }

  get(before: Applied<State>): Outcome<State> | undefined {
    return this.#on.get(before);
  }

  set(before: Applied<State>, outcome: Outcome<State>): void {
    this.#on.delete(before);
    this.#on.set(before, outcome);
    if (this.#on.size > keptOutcomes) {
      for (const oldest of this.#on.keys()) {
        this.#on.delete(oldest);
        break;
      }
    }
  }
}

/** Null where nodes do not share their work. @param parts all that an outcome depends on beside state, position and requests */
export const sharedOutcomes = <State>(
  sharing: Sharing | undefined,
  parts: readonly unknown[],
): Outcomes<State> | null => sharing?.of(['outcomes', ...parts], () => new Outcomes<State>()) ?? null;

export const isSameWork = <State>(
  { position, requests }: Outcome<State>,
  other: Position,
  others: readonly Uint8Array[],
): boolean =>
  position.view === other.view &&
  position.parentView === other.parentView &&
  position.height === other.height &&
  position.proposer === other.proposer &&
  (requests === others ||
    (requests.length === others.length &&
      requests.every((request, place) => sameBytes(request, others[place] as Uint8Array))));
