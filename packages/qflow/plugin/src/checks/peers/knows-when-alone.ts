import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, pass } from '@qflow/checkers';
import { partitionsOf } from '@qflow/core';

/**
 * Until it does, its health is `degraded`. Reads node events `started` and `quorum-reached`, and the fault events that prove and heal a
 * partition, which name the nodes that are cut off.
 */
export function knowsWhenAlone(): Checker {
  return {
    name: 'knows-when-alone',
    meaning: 'A node that starts while it is cut off from every quorum does not say that it reaches one.',
    category: 'safety',
    reads: ['started', 'quorum-reached'],

    check(history) {
      const judged: Evidence[] = [];
      for (const { harmed, fromNs, toNs } of partitionsOf(history)) {
        const said = history.events
          .filter(isNodeEvent)
          .filter(({ node, time, honest }) => honest && harmed.has(node) && time > fromNs && time < toNs);
        for (const started of said.filter(({ event }) => event === 'started')) {
          const { node, time } = started;
          const mistaken = said.find((one) => one.event === 'quorum-reached' && one.node === node && one.time > time);
          if (mistaken !== undefined) {
            return fail(`${node} says that it reaches a quorum while it is cut off`, [{ ...started }, { ...mistaken }]);
          }
          judged.push({ node, aloneMs: (toNs - time) / 1e6 });
        }
      }
      return judged.length > 0 ? pass(judged) : inconclusive('no node started while it was cut off');
    },
  };
}
