import { type Checker, type FaultEvent, fail, inconclusive, isFaultEvent, isNodeEvent, pass } from '@qflow/checkers';

/** It is a validator once more, not only a process. Reads fault events `healed` with `{nodes}`, and node events `vote`. */
export function votesAgain(): Checker {
  return {
    name: 'votes-again',
    meaning: 'Every faulty node votes again after it was healed.',
    category: 'liveness',
    reads: ['vote'],

    check({ events }) {
      const healed = events.filter(isFaultEvent).filter(({ phase }) => phase === 'healed');
      if (healed.length === 0) return inconclusive('nothing was healed');

      const votes = events.filter(isNodeEvent).filter(({ event }) => event === 'vote');
      for (const faultEvent of healed) {
        for (const node of nodesOf(faultEvent)) {
          if (votes.some((vote) => vote.node === node && vote.time > faultEvent.time)) continue;
          return fail(`${node} has not voted again since "${faultEvent.f}" was healed`, [{ ...faultEvent }]);
        }
      }
      return pass();
    },
  };
}

function nodesOf({ value }: FaultEvent): readonly unknown[] {
  const nodes = typeof value === 'object' && value !== null && 'nodes' in value ? value.nodes : [];
  return Array.isArray(nodes) ? nodes : [];
}
