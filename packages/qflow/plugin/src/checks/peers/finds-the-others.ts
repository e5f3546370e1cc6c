import { type Checker, type Evidence, fail, inconclusive, isFaultEvent, pass } from '@qflow/checkers';
import { partitionsOf } from '@qflow/core';
import { linkedPeers } from './linked-peers.ts';

export interface FindsTheOthersOptions {
  /** From when its links are whole. */
  readonly withinMs: number;
}

/** Reads the fault events that prove and undo a partition, and node events `started`, `peer-connected` and `peer-disconnected` `{peer}`. */
export function findsTheOthers({ withinMs }: FindsTheOthersOptions): Checker {
  return {
    name: 'finds-the-others',
    meaning: 'A node that was cut off from every quorum links to all its peers again, whatever it was told meanwhile.',
    category: 'recovery',
    timing: true,
    reads: ['started', 'peer-connected', 'peer-disconnected'],

    check(history) {
      const judged: Evidence[] = [];
      const endNs = history.events.at(-1)?.time ?? 0;
      for (const { harmed, faultEvent, toIndex } of partitionsOf(history)) {
        const whole = history.events.find((event) => event.index === toIndex);
        if (whole === undefined || !isFaultEvent(whole) || whole.time + withinMs * 1e6 > endNs) continue;
        const { injectedAtMs } = faultEvent.value as { readonly injectedAtMs: number };
        for (const node of harmed) {
          const before = linkedPeers(history, node, injectedAtMs * 1e6);
          const after = linkedPeers(history, node, whole.time + withinMs * 1e6);
          if (after.size < before.size) {
            return fail(
              `${node} was linked to ${after.size} of ${before.size} peers ${withinMs} ms after its links were whole`,
              [{ ...whole }],
            );
          }
          judged.push({ node, peers: after.size });
        }
      }
      return judged.length > 0 ? pass(judged) : inconclusive('no node that was cut off could be followed long enough');
    },
  };
}
