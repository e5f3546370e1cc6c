import { type Checker, fail, inconclusive, operations, pass } from '@qflow/checkers';
import { partitionsOf } from '@qflow/core';

/** What the ledger is asked for. */
const ledger: ReadonlySet<string> = new Set(['read', 'write', 'cas']);

/**
 * What is asked of it is refused, goes to another node, or stays open. Reads the operations of registers, and the
 * fault events that prove and heal a partition, which name the nodes that are cut off.
 */
export function ledgerNeedsQuorum(): Checker {
  return {
    name: 'ledger-needs-quorum',
    meaning: 'A node that is cut off from every quorum answers nothing about the ledger.',
    category: 'safety',

    check(history) {
      const windows = partitionsOf(history);
      let attempts = 0;
      let served = 0;
      for (const { f, invocation, completion, outcome } of operations(history)) {
        const within = windows.find(({ fromIndex, toIndex }) => {
          return invocation.index > fromIndex && invocation.index < toIndex;
        });
        if (within === undefined || !ledger.has(f)) continue;
        if (within.harmed.has(invocation.node ?? '')) attempts += 1;
        if (outcome !== 'ok' || completion === undefined || completion.index > within.toIndex) continue;
        served += 1;
        if (!within.harmed.has(completion.node ?? '')) continue;
        return fail(`${completion.node} answered "${f}" while it was cut off from every quorum`, [
          { ...within.faultEvent },
          { ...invocation },
          { ...completion },
        ]);
      }
      if (attempts === 0) return inconclusive('nothing was asked of the ledger at a node that was cut off');
      return served > 0 ? pass([{ attempts, served }]) : inconclusive('the ledger served nobody in a partition');
    },
  };
}
