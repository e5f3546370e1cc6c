import { type Checker, fail, inconclusive, operations, pass } from '@qflow/checkers';
import { harmWindows } from '@qflow/core';

export interface RefusesWithoutQuorumOptions {
  /** So many nodes may be harmed at once, and the others still are a quorum. */
  readonly tolerance: number;
}

/**
 * While more nodes are harmed than the system tolerates, no new operation succeeds.
 *
 * No operation that was asked for in such a window ends in `ok` within it. Reads the fault events `proved` and `healed`, and
 * the phase `heal`.
 */
export function refusesWithoutQuorum({ tolerance }: RefusesWithoutQuorumOptions): Checker {
  return {
    name: 'refuses-without-quorum',
    meaning: 'While more nodes are faulty than the system tolerates, no new operation succeeds.',
    category: 'safety',
    advice: 'Have each node refuse, or wait, while it does not reach a majority.',
    promise: 'consistency',
    tolerating: (nodes) => refusesWithoutQuorum({ tolerance: nodes }),

    check(history) {
      const windows = harmWindows(history).filter(({ harmed }) => harmed.size > tolerance);
      if (windows.length === 0) return inconclusive(`never were more than ${tolerance} nodes faulty at once`);

      let asked = 0;
      for (const { invocation, completion, outcome } of operations(history)) {
        const within = windows.find(({ fromIndex, toIndex }) => {
          return invocation.index > fromIndex && invocation.index < toIndex;
        });
        if (within === undefined) continue;
        asked += 1;
        if (outcome !== 'ok' || completion === undefined || completion.index > within.toIndex) continue;
        return fail(
          `${completion.node ?? 'a node'} answered "${invocation.f}" with ${within.harmed.size} nodes down, and ${tolerance} are tolerated`,
          [{ ...within.faultEvent }, { ...invocation }, { ...completion }],
        );
      }
      return asked > 0
        ? pass([{ asked, windows: windows.length }])
        : inconclusive('no request was sent without a quorum');
    },
  };
}
