import { type Checker, type Evidence, fail, inconclusive, isFaultEvent, pass } from '@qflow/checkers';
import { injectionWindows } from '@qflow/core';
import { linkedPeers } from './linked-peers.ts';

export interface PeersComeBackOptions {
  /** From when nothing breaks its connections any more. */
  readonly withinMs: number;
  /** What strangers do meanwhile. Default: that they hold its connections. */
  readonly under?: keyof typeof undoneBy;
}

/** The fault events that undo each fault. */
const undoneBy = { 'hold-connections': 'resources.let-go', strangers: 'byzantine.strangers-gone' } as const;

/**
 * Reads the fault events of the fault (proved) and of its undo, `links.reset` and `links.remove`, and what the node says of its links:
 * `peer-connected` and `peer-disconnected` with `{peer}`.
 */
export function peersComeBack({ withinMs, under = 'hold-connections' }: PeersComeBackOptions): Checker {
  return {
    name: 'peers-come-back',
    meaning: 'Peers that lose a node link to it again, also while unknown peers crowd it.',
    category: 'recovery',
    timing: true,
    reads: ['peer-connected', 'peer-disconnected'],

    check(history) {
      const judged: Evidence[] = [];
      const faultEvents = history.events.filter(isFaultEvent).filter(({ phase }) => phase === 'invoked');
      for (const { node, fromNs, toNs } of injectionWindows(history, under, undoneBy[under])) {
        const reset = faultEvents.find(({ f, time }) => f === 'links.reset' && time > fromNs && time < toNs);
        const whole = faultEvents.find(({ f, time }) => f === 'links.remove' && time > (reset?.time ?? toNs));
        if (reset === undefined || whole === undefined || whole.time + withinMs * 1e6 > toNs) continue;
        const before = linkedPeers(history, node, reset.time);
        const after = linkedPeers(history, node, whole.time + withinMs * 1e6);
        if (after.size < before.size) {
          const reason = `${node} was linked to ${after.size} of ${before.size} peers ${withinMs} ms after its links were whole`;
          return fail(reason, [{ ...whole }]);
        }
        judged.push({ node, peers: after.size });
      }
      return judged.length > 0
        ? pass(judged)
        : inconclusive('no node lost its peers while unknown peers were connected');
    },
  };
}
