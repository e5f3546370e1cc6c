import { type Checker, fail, inconclusive, pass } from '@qflow/checkers';
import { isServed } from '@qflow/core';
import { outsideFailovers } from './failovers.ts';

export interface AvailableForOptions {
  /** The least share of the operations that fell due in the phase and were served at last; unknown outcomes are not. */
  readonly share: number;
  readonly phase: string;
  /** The promised time of a failover: requests that meet one are left out. */
  readonly failoverMs?: number | undefined;
}

/**
 * The system serves at least the given share of the operations that fall due in a phase.
 *
 * An answer that an expectation did not hold counts as served.
 */
export function availableFor({ share, phase, failoverMs }: AvailableForOptions): Checker {
  return {
    name: 'available',
    meaning: 'The system serves at least the given share of the operations that fall due in a phase.',
    category: 'liveness',
    advice:
      'Too many requests failed, beside the failovers that promises.failover allows. Check the election and heartbeat timeouts, and that clients or their load balancer retry at another node.',
    timing: true,
    promise: 'failover',
    relaxedTo: (terms) => availableFor({ share, phase, failoverMs: terms.failoverMs ?? failoverMs }),

    check(history) {
      const due = outsideFailovers(history, failoverMs).filter((operation) => operation.phase === phase);
      if (due.length === 0) return inconclusive(`no request was due in phase "${phase}"`);

      const unserved = due.filter(({ completion }) => completion === undefined || !isServed(completion));
      const seen = 1 - unserved.length / due.length;
      if (seen >= share) return pass([{ share: seen, needed: share, operations: due.length }]);
      return fail(
        `${percent(seen)} of ${due.length} operations were served in phase "${phase}", needed are ${percent(share)}`,
        unserved
          .slice(0, 3)
          .flatMap(({ invocation, completion }) => [
            { ...invocation },
            ...(completion === undefined ? [] : [{ ...completion }]),
          ]),
      );
    },
  };
}

const percent = (share: number): string => `${(share * 100).toFixed(1)} %`;
