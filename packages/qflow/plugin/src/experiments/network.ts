import { agreement, completedOperations, convergence, linearizable, noLostWrites, recovered } from '@qflow/checkers';
import { at, bandwidth, documents, partition, register, seconds, startOf, when, wipe } from '@qflow/core';
import { documentsMerged, registerSafety, servesDocumentsApart } from '@qflow/suites';
import {
  consensusNotStarved,
  givesUpSilentLeaders,
  ledgerNeedsQuorum,
  queuesBounded,
  syncsBySnapshot,
  timeoutGrows,
} from '../checks/index.ts';
import { flood } from '../faults/flood.ts';
import { messageFault } from '../faults/message-fault.ts';
import { type AdditionsByName, viewTimeoutMs } from './additions.ts';

/** The time that faults of single messages take before those of packets begin. */
const MESSAGE_FAULTS_MS = seconds(4);

export const ofNetwork: AdditionsByName = {
  'network/asymmetric-partition': () => ({
    expectation: 'The other nodes serve again within two seconds, and never make two blocks final at one height.',
    alsoChecks: [givesUpSilentLeaders({ fault: 'partition', viewTimeoutMs })],
  }),

  'network/multi-region-partition': () => ({ answeredBy: undefined }),

  'network/healing-and-reconciliation': () => ({
    expectation:
      'Both sides accept changes to documents, and every node has them all within ten seconds after the heal. Only the side with a quorum changes the ledger.',
    workload: documents({ documents: 3, ratePerSecond: 30, register: { keys: 2, ratePerSecond: 10 } }),
    harmMs: seconds(15),
    timeline: [
      at(seconds(0.5), partition({ nodes: { role: 'any', count: 2 }, shape: 'aside' }), { lastsMs: seconds(8) }),
      at(seconds(10.5), partition({ nodes: { role: 'leader', count: 2 }, shape: 'aside' }), { lastsMs: seconds(4) }),
    ],
    recovery: { withinMs: seconds(10) },
    checks: [
      documentsMerged(),
      convergence(),
      servesDocumentsApart({ atLeast: 4 }),
      ledgerNeedsQuorum(),
      linearizable({ budget: { steps: 10e6 } }),
      agreement(),
      noLostWrites(),
      recovered({ withinMs: seconds(10), after: ['healed'] }),
      completedOperations({ atLeast: 100, phase: 'harm' }),
    ],
  }),

  'network/partition-during-consensus'() {
    const proposer = partition({ nodes: 'leader' });
    const voter = partition({ nodes: { role: 'follower', count: 1 } });
    /** Longer than the timeout of the others, which give the view up and then receive its messages after all. */
    const lastsMs = seconds(1.2);
    return {
      expectation: 'No height ever gets two final blocks, also when the cut-off node returns after the others went on.',
      harmMs: seconds(13),
      timeline: [
        when('proposal-half-sent', proposer, { afterMs: seconds(0.2), lastsMs }),
        when('certificate', proposer, { where: { kind: 'notarize' }, afterMs: seconds(2.7), lastsMs }),
        when('vote', voter, { where: { kind: 'notarize' }, afterMs: seconds(5.2), lastsMs }),
        when('vote', proposer, { where: { kind: 'finalize' }, afterMs: seconds(7.7), lastsMs }),
        when('finalized', proposer, { afterMs: seconds(10.2), lastsMs }),
      ],
      checks: [
        ...registerSafety(),
        recovered({ withinMs: seconds(5) }),
        completedOperations({ atLeast: 50, phase: 'harm' }),
      ],
    };
  },

  'network/congestion': () => ({
    expectation:
      'Blocks become final at least every two seconds. Queues stay bounded, and a node that lost its disk still recovers.',
    workload: register({ keys: 60, ratePerSecond: 20, valueBytes: 2_000 }),
    timeline: [
      // 32 KiB of bulk in flight take an eighth of a second, and a block takes four messages one after the other.
      at(seconds(0.2), bandwidth({ nodes: 'all', bytesPerSecond: 256_000 }), { lastsMs: seconds(14) }),
      at(seconds(2), flood({ nodes: 'all', bytesPerSecond: 1_000_000 }), { lastsMs: seconds(6) }),
      at(seconds(9), wipe({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(0.5), ifPossible: true }),
    ],
    recovery: { withinMs: seconds(15) },
    alsoChecks: [
      consensusNotStarved({ withinMs: seconds(2) }),
      queuesBounded({ withinBytes: 1024 * 1024 }),
      syncsBySnapshot(),
      recovered({ withinMs: seconds(5), after: ['healed'] }),
    ],
  }),

  'network/latency-spikes': () => ({ alsoChecks: [timeoutGrows({ viewTimeoutMs, tolerance: 1 })] }),

  'network/packet-loss'({ harmMs, timeline }) {
    const briefly = { lastsMs: seconds(3), ifPossible: true } as const;
    return {
      harmMs: MESSAGE_FAULTS_MS + harmMs,
      timeline: [
        // No stream does this, yet each message has to take effect once. First, since lost packets hold a stream up for long.
        at(seconds(0.3), messageFault({ nodes: 'all', what: 'duplication', share: 0.3 }), briefly),
        at(seconds(0.5), messageFault({ nodes: 'all', what: 'reordering', share: 0.3, byMs: 30 }), briefly),
        at(seconds(0.7), messageFault({ nodes: 'all', what: 'loss', share: 0.05 }), briefly),
        ...timeline.map((entry) => ({ ...entry, starts: { atMs: MESSAGE_FAULTS_MS + startOf(entry) } })),
      ],
    };
  },
};
