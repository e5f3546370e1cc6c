import { completedOperations, convergence } from '@qflow/checkers';
import { at, experiment, partition, restart, seconds, skewClock } from '@qflow/core';
import { documents, documentsMerged, messageFault, replacedForGood } from '@qflow/plugin';

const nodes = { role: 'any', count: 1 } as const;
const all = { nodes: 'all', share: 0.3 } as const;

export const crdtConflicts = experiment({
  name: 'distributed/crdt-conflicts',
  question: 'Do all nodes settle on the same value when they change the same entry at once?',
  expectation: 'All nodes show the same value in the end. No acknowledged change is replaced by an older one.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: documents({
    documents: 2,
    ratePerSecond: 50,
    mix: { add: 1, entries: 0.5, rename: 3, title: 1 },
    // Hardly any: a client that waits for the ledger changes no document meanwhile, and two such waits outlast the partition.
    register: { keys: 1, ratePerSecond: 0.1, timeoutMs: 1_000 },
  }),
  baselineMs: seconds(1),
  harmMs: seconds(6.5),
  timeline: [
    at(seconds(0.2), messageFault({ ...all, what: 'duplication' }), { lastsMs: seconds(5.5) }),
    at(seconds(0.2), messageFault({ ...all, what: 'reordering', byMs: 100 }), { lastsMs: seconds(5.5) }),
    at(seconds(0.8), skewClock({ nodes, aheadMs: 60_000 }), { lastsMs: seconds(1) }),
    at(seconds(2.4), partition({ nodes }), { lastsMs: seconds(1.5) }),
    at(seconds(4.6), restart({ nodes }), { lastsMs: seconds(0.3) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [replacedForGood(), documentsMerged(), convergence(), completedOperations({ atLeast: 100, phase: 'harm' })],
});
