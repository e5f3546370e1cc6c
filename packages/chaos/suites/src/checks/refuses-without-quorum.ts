import { type Checker, fail, inconclusive, operations, pass } from '@qflow/checkers';
import { harmWindows, onlyReads } from '@qflow/core';

export interface RefusesWithoutQuorumOptions {
  /** So many nodes may be harmed at once, and the others still are a quorum. */
  readonly tolerance: number;
  /** A leader may serve reads for so long after it has lost its quorum, as under a lease. Other checks judge whether those are stale. */
  readonly leaseMs?: number;
}

/**
 * While more nodes are harmed than the system tolerates, no new operation succeeds.
 *
 * No operation that was asked for in such a window ends in `ok` within it. Reads the fault events `proved` and `healed`, and
 * the phase `heal`.
 */
export function refusesWithoutQuorum({ tolerance, leaseMs = 0 }: RefusesWithoutQuorumOptions): Checker {
  return {
    name: 'refuses-without-quorum',
    meaning: 'While more nodes are faulty than the system tolerates, no new operation succeeds.',
    category: 'safety',
    advice:
      'Nodes served without a quorum, which linearizability forbids (promises.consistency). Check the read mode, the write concern and the quorum size. A node has to refuse, or wait, while it does not reach a majority.',
    promise: 'consistency',
    tolerating: (nodes) => refusesWithoutQuorum({ tolerance: nodes, leaseMs }),
    relaxedTo: ({ reactionMs = 0 }) => refusesWithoutQuorum({ tolerance, leaseMs: Math.max(leaseMs, reactionMs) }),

    check(history) {
      const windows = harmWindows(history).filter(({ harmed }) => harmed.size > tolerance);
      if (windows.length === 0) return inconclusive(`never were more than ${tolerance} nodes faulty at once`);

      let asked = 0;
      for (const { invocation, completion, outcome } of operations(history)) {
        const within = windows.find(({ fromIndex, toIndex }) => {
          return invocation.index > fromIndex && invocation.index < toIndex;
        });
        if (within === undefined) continue;
        if (onlyReads(invocation) && invocation.time < within.fromNs + leaseMs * 1e6) continue;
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
